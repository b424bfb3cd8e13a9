package io.millrace.server.handler.record;

import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.FetchRequest.FetchPartition;
import io.millrace.protocol.message.FetchRequest.FetchTopic;
import io.millrace.replication.ReadResult;

/**
 * One partition that a client wants to read.
 *
 * @param logStartOffset where the log of a follower starts; -1 from a consumer
 * @param highWatermark as far as a follower knows (KIP-1166), or {@link #UNKNOWN_HIGH_WATERMARK}
 */
record FetchWish(
    String topic,
    Uuid topicId,
    int partition,
    int currentLeaderEpoch,
    long fetchOffset,
    int lastFetchedEpoch,
    int maxBytes,
    long logStartOffset,
    long highWatermark) {

  static final long UNKNOWN_HIGH_WATERMARK = Long.MAX_VALUE;

  /** Identifies the partition in a session, by the id or the name of its topic. */
  record Key(String topic, Uuid topicId, int partition) {}

  static FetchWish of(FetchTopic topic, FetchPartition partition) {
    return new FetchWish(
        topic.topic(),
        topic.topicId(),
        partition.partition(),
        partition.currentLeaderEpoch(),
        partition.fetchOffset(),
        partition.lastFetchedEpoch(),
        partition.partitionMaxBytes(),
        partition.logStartOffset(),
        partition.highWatermark());
  }

  /** -1 if the reader does not say. */
  long knownHighWatermark() {
    return highWatermark == UNKNOWN_HIGH_WATERMARK ? -1 : highWatermark;
  }

  Key key() {
    return new Key(topic, topicId, partition);
  }

  /** Whether this comes from a follower that already knows the offsets in a result. */
  boolean knowsOffsetsOf(ReadResult result) {
    return highWatermark != UNKNOWN_HIGH_WATERMARK
        && result.highWatermark() <= highWatermark
        && result.logStartOffset() <= logStartOffset;
  }
}
