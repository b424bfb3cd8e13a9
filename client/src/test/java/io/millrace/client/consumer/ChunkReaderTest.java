package io.millrace.client.consumer;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.IsolationLevel;
import io.millrace.client.TopicPartition;
import io.millrace.client.consumer.FetchEvent.Fetched;
import io.millrace.protocol.record.BatchThinner;
import io.millrace.protocol.record.ControlRecords;
import io.millrace.protocol.record.MemoryRecords;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChunkReaderTest {

  @Test
  void markerThatCompactionHasEmptied_isSkipped() {
    ChunkReader reader = read(BatchThinner.empty(marker(0, 3)), data(1, 3));

    assertThat(requireNonNull(reader.peek()).offset()).isEqualTo(1);
  }

  /** With the older epoch, the next owner of the partition would see a truncated log. */
  @Test
  void positionAfterAMarker_hasTheMarkersLeaderEpoch() {
    ChunkReader reader = read(data(0, 3), marker(1, 4));

    reader.take(requireNonNull(reader.peek()));
    assertThat(reader.leaderEpoch()).isEqualTo(3);

    assertThat(reader.peek()).isNull();
    assertThat(reader.position()).isEqualTo(2);
    assertThat(reader.leaderEpoch()).isEqualTo(4);
  }

  @Test
  void recordThatWasPeekedButNotTaken_survivesAShrink() {
    ChunkReader reader = read(data(0, 3), data(1, 3));
    reader.peek();

    reader.shrinkTo(32);

    assertThat(requireNonNull(reader.peek()).offset()).isZero();
  }

  private static RecordBatch data(long offset, int leaderEpoch) {
    return place(
        new RecordBatchBuilder(1_000).append(0, null, new byte[1]).build(), offset, leaderEpoch);
  }

  private static RecordBatch marker(long offset, int leaderEpoch) {
    return place(
        ControlRecords.endTransactionMarker(0, 7, (short) 0, true, 0), offset, leaderEpoch);
  }

  private static RecordBatch place(MemoryRecords records, long offset, int leaderEpoch) {
    RecordBatch batch = records.batches().iterator().next();
    batch.setBaseOffset(offset);
    batch.setPartitionLeaderEpoch(leaderEpoch);
    return batch;
  }

  private static ChunkReader read(RecordBatch first, RecordBatch second) {
    MemoryRecords records =
        MemoryRecords.wrap(Unpooled.copiedBuffer(first.bytes(), second.bytes()));
    Fetched chunk = new Fetched(new TopicPartition("orders", 0), 1, records, List.of());
    return new ChunkReader(chunk, 0, -1, IsolationLevel.READ_COMMITTED, true);
  }
}
