package io.millrace.protocol.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DecompressorTest {
  @ParameterizedTest
  @EnumSource(Compression.class)
  void batchesOfAnySize_areReadWithTheSameMemory(Compression codec) {
    var decompressor = new Decompressor();
    Random random = new Random(1);
    for (int size : new int[] {10, 20, 300_000, 0, 70_000, 2_000_000, 5}) {
      byte[] noise = new byte[size / 10];
      random.nextBytes(noise);
      byte[] value = ByteBuffer.allocate(size).put(size / 2, noise).array();

      RecordIterator records = decompressor.open(batch(codec, value));
      records.advance();

      assertThat(records.copyKey()).isNull();
      assertThat(records.copyValue()).isEqualTo(value);
      assertThat(records.hasNext()).isFalse();
    }
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void reusedMemory_stillRejectsOversizedAndTruncatedBatches(Compression codec) {
    ByteBuffer payload = batch(codec, new byte[200_000]).payload();
    var memory = new GrowingBytes(0);

    codec.decompress(payload, 300_000, memory);
    assertThatThrownBy(() -> codec.decompress(payload, 1_000, memory))
        .hasMessageContaining("more than 1000");

    codec.decompress(payload, 300_000, memory);
    assertThatThrownBy(
            () -> codec.decompress(payload.slice(0, payload.limit() - 5), 300_000, memory))
        .isInstanceOf(CorruptRecordsException.class);
  }

  private static RecordBatch batch(Compression codec, byte[] value) {
    return new RecordBatch(
        new RecordBatchBuilder(codec, Compression.DEFAULT_LEVEL, 1)
            .append(0, null, value)
            .buildBuffer(),
        0);
  }
}
