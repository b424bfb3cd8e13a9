package io.millrace.replication.tier;

import io.millrace.protocol.record.RecordBatch;
import io.millrace.replication.tier.SegmentIndex.Block;
import io.millrace.store.ChunkCache;
import io.millrace.store.ObjectRef;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Adjacent blocks of an uploaded segment.
 *
 * @param following the entries after the segment, as far as they are known
 */
record RemoteRange(
    ObjectRef object, SegmentIndex index, List<Block> blocks, List<Extent> following) {
  int position() {
    return blocks.get(0).position();
  }

  int length() {
    return blocks.get(blocks.size() - 1).endPosition() - position();
  }

  /**
   * Returns the batches up to the first damaged block. If there are none, the object is evicted
   * from the cache.
   *
   * @throws UncheckedIOException if the first block is damaged
   */
  List<RecordBatch> batches(ByteBuffer bytes, ChunkCache cache) {
    List<RecordBatch> batches = new ArrayList<>();
    int at = 0;
    for (Block block : blocks) {
      if (!block.matches(bytes.slice(at, block.size()))) {
        break;
      }
      while (at < block.endPosition() - position()) {
        RecordBatch batch = new RecordBatch(bytes, at);
        batches.add(batch);
        at += batch.sizeInBytes();
      }
    }
    if (batches.isEmpty()) {
      cache.invalidate(object.key());
      throw ObjectFormat.damaged(
          object.key(), "the checksum of the block at position " + position() + " is wrong");
    }
    return batches;
  }
}
