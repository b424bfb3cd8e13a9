package io.millrace.tools.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ScanProgressTest {
  @Test
  void progress_appearsOnlyWhileALongScanAdvances() {
    StringWriter err = new StringWriter();
    AtomicLong nanos = new AtomicLong();
    ScanProgress progress =
        new ScanProgress(() -> OptionalLong.of(30_000), new PrintWriter(err), nanos::get);

    for (long records : new long[] {5_000, 5_000, 0}) {
      progress.advance(records, 2);
      nanos.addAndGet(ScanProgress.INTERVAL_NANOS);
    }

    assertThat(err.toString().lines()).containsExactly("Read 10,000 records (25%), printed 2");
  }
}
