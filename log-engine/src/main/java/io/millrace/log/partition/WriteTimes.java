package io.millrace.log.partition;

import io.millrace.log.segment.Segment;
import java.io.IOException;

/**
 * The age of records for work that loses none of them by being early: uploads, the removal of local
 * copies, and compaction. One producer with a fast clock must not hold that work up.
 */
final class WriteTimes {

  private WriteTimes() {}

  /** A timestamp from a segment, or the segment's last write if the timestamp is in the future. */
  static long notInFuture(long timestamp, Segment segment, long nowMs) throws IOException {
    return timestamp > nowMs ? Math.min(timestamp, segment.modifiedMs()) : timestamp;
  }
}
