package io.millrace.server.handler.record;

import io.millrace.log.LogConfig;
import org.jspecify.annotations.Nullable;

/** Finds delayed records that retention, which counts from their timestamps, would delete early. */
final class DelayRetention {
  private DelayRetention() {}

  /** Why a record would not be kept until it is due; null if it would, or if it is due already. */
  static @Nullable String problem(long timestamp, long dueMillis, long nowMillis, LogConfig log) {
    boolean expires =
        log.delete()
            && !log.hold().againstTime()
            && log.retentionMs() >= 0
            && !log.logAppendTime()
            && timestamp >= 0;
    if (!expires || dueMillis <= nowMillis || dueMillis - timestamp <= log.retentionMs()) {
      return null;
    }
    return "the record is due "
        + (dueMillis - timestamp)
        + " ms after its timestamp, but the topic keeps it for only "
        + log.retentionMs()
        + " ms; send it with a current timestamp, or raise retention.ms";
  }
}
