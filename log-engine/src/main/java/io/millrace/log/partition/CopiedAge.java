package io.millrace.log.partition;

import io.millrace.log.LogConfig;

/**
 * Divides batches that are copied from another log into segments by their timestamps. Retention
 * removes a segment when its newest record expires. A copy takes far less time than the original
 * writes, so by the clock alone its oldest records would share a segment with its newest. Pure.
 */
final class CopiedAge {

  /**
   * Limits the number of segments in a copy. A few backdated records can span the whole retention,
   * and would otherwise create many files in each of thousands of partitions. In return, a copied
   * record may outlive its retention by a twentieth.
   */
  private static final int MAX_SEGMENTS_PER_RETENTION = 20;

  private CopiedAge() {}

  /**
   * The time at which a copied batch counts as written. All batches that expired more than one
   * segment's span ago get the same time, so that they share a segment.
   *
   * @param timestamp the largest in the batch; negative if it has none
   */
  static long writtenMs(long timestamp, long nowMs, LogConfig config) {
    if (timestamp < 0 || !hasTimeLimit(config)) {
      return nowMs;
    }
    long expiredBefore = nowMs - Math.min(nowMs, Math.max(0, retentionMs(config)));
    long oldest = expiredBefore - Math.min(expiredBefore, maxSpanMs(config));
    return Math.min(nowMs, Math.max(oldest, timestamp));
  }

  /** How much later than the first batch of a segment its last one may have been written. */
  static long maxSpanMs(LogConfig config) {
    return Math.max(config.effectiveSegmentMs(), retentionMs(config) / MAX_SEGMENTS_PER_RETENTION);
  }

  private static boolean hasTimeLimit(LogConfig config) {
    return retentionMs(config) >= 0
        || (config.compaction().enabled() && config.compaction().maxLagMs() < Long.MAX_VALUE);
  }

  /** The longest time after which a segment is removed; -1 if its age never removes it. */
  private static long retentionMs(LogConfig config) {
    return Math.max(
        config.delete() ? config.retentionMs() : -1,
        config.tier().enabled() ? config.tier().localRetentionMs() : -1);
  }
}
