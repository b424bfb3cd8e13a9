package io.millrace.log;

import static io.millrace.log.CompactedLog.bytes;
import static io.millrace.log.CompactedLog.clean;
import static io.millrace.log.CompactedLog.offsets;
import static io.millrace.log.CompactedLog.put;
import static io.millrace.log.CompactedLog.seal;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.record.RecordBatchBuilder;
import org.junit.jupiter.api.Test;

/** The lags of compaction count from the write of a segment whose timestamp is in the future. */
class FutureTimestampTest {

  private static void putFromTheFuture(LogFixture fixture) {
    fixture.disk.setModifiedMs(fixture.clock.wallMillis());
    fixture.append(
        new RecordBatchBuilder(1 << 20)
            .append(fixture.clock.wallMillis() + 3_000_000, bytes("k"), bytes("old"))
            .build());
    put(fixture, "k", "new");
    seal(fixture);
  }

  private static void assertRemovedAfterTenSeconds(LogFixture fixture) {
    long offset = fixture.log.logEndOffset();
    putFromTheFuture(fixture);
    clean(fixture);
    assertThat(offsets(fixture)).contains(offset);

    fixture.clock.advanceMillis(10_000);
    clean(fixture);
    assertThat(offsets(fixture)).doesNotContain(offset);
  }

  @Test
  void minimumLag_isNotExtended() {
    assertRemovedAfterTenSeconds(CompactedLog.open("min.compaction.lag.ms", "10000"));
  }

  @Test
  void maximumLag_isNotExtended() {
    LogFixture fixture =
        CompactedLog.open("max.compaction.lag.ms", "10000", "min.cleanable.dirty.ratio", "1");
    seal(fixture);
    fixture.clock.advanceMillis(10_001);
    clean(fixture);

    assertRemovedAfterTenSeconds(fixture);
  }
}
