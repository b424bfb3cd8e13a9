package io.millrace.log;

/**
 * Producers whose last batch is before an offset have been idle since a time. Batches do not say
 * when they were appended, so a replica that copies old ones needs this to expire their producers
 * when its leader does.
 */
public record AppendTime(long endOffset, long wallMillis) {}
