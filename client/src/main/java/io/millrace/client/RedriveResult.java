package io.millrace.client;

/**
 * What {@link Admin#redriveQueue} did.
 *
 * @param returned messages that are in the queue again; too low if a response was lost
 * @param deleted dead letters whose messages were no longer in the topic
 */
public record RedriveResult(long returned, long deleted) {}
