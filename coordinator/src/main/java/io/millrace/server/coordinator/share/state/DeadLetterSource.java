package io.millrace.server.coordinator.share.state;

import io.millrace.protocol.Uuid;

/** A partition of a dead-letter topic. */
public record DeadLetterSource(Uuid topicId, int partition) {}
