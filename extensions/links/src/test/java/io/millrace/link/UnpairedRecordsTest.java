package io.millrace.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.record.BatchThinner;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.ControlRecords;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UnpairedRecordsTest {

  private static final long PRODUCER = 7;

  private final UnpairedRecords unpaired = new UnpairedRecords();

  @Test
  void recordOfOneCluster_remainsUntilALaterPieceHasItsKey() {
    onlyInSource(batch(0, "a", "1"));
    RecordBatch onlyHere = batch(1, "b", "1");
    unpaired.compare(batch(2, "a", "2"), onlyHere, 1, 2);
    var nextPiece = UnpairedRecords.decode(unpaired.encode());
    assertThat(nextPiece.firstOffset()).hasValue(0);

    nextPiece.compare(batch(2, "a", "2"), batch(2, "a", "2"), 2, 3);
    assertThat(nextPiece.firstOffset()).hasValue(1);

    nextPiece.explainBy(batch(3, "b", "2"));
    assertThat(nextPiece.firstOffset()).isEmpty();
  }

  @Test
  void deletedKey_mayBeGoneWithItsTombstone() {
    onlyInSource(batch(0, "a", "1"));
    onlyInSource(batch(1, "a", null));

    assertThat(unpaired.firstOffset()).isEmpty();
  }

  @Test
  void abort_explainsOnlyTheRecordsOfItsTransaction() {
    onlyInSource(batch(0, "a", "1"));
    onlyInSource(marker(1, PRODUCER + 1, false));
    assertThat(unpaired.firstOffset()).hasValue(0);

    onlyInSource(marker(2, PRODUCER, false));
    onlyInSource(batch(3, "b", "1"));
    onlyInSource(marker(4, PRODUCER, true));
    onlyInSource(marker(5, PRODUCER, false));
    assertThat(unpaired.firstOffset()).hasValue(3);
  }

  @Test
  void continuation_isBounded() {
    for (int i = 0; i < 2 * UnpairedRecords.MAX_RECORDS; i++) {
      onlyInSource(batch(i, "key-" + i, "1"));
    }

    assertThat(unpaired.encode().remaining()).isEqualTo(240_008);
    assertThatThrownBy(() -> UnpairedRecords.decode(ByteBuffer.allocate(240_032)))
        .hasMessageContainingAll("240032", "240008");
  }

  private void onlyInSource(RecordBatch batch) {
    unpaired.compare(batch, BatchThinner.empty(batch), batch.baseOffset(), batch.nextOffset());
  }

  private static RecordBatch batch(long offset, String key, @Nullable String value) {
    var builder =
        new RecordBatchBuilder(Compression.NONE, Compression.DEFAULT_LEVEL, 100)
            .producerState(PRODUCER, (short) 0, 0);
    builder.append(0, key.getBytes(UTF_8), value == null ? null : value.getBytes(UTF_8));
    RecordBatch batch = builder.build().batches().iterator().next();
    batch.setBaseOffset(offset);
    return batch;
  }

  private static RecordBatch marker(long offset, long producer, boolean commit) {
    RecordBatch batch =
        ControlRecords.endTransactionMarker(0, producer, (short) 0, commit, 0)
            .batches()
            .iterator()
            .next();
    batch.setBaseOffset(offset);
    return batch;
  }
}
