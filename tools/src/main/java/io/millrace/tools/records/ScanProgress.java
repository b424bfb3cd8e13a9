package io.millrace.tools.records;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Says every few seconds how far a long scan is. A quiet topic causes no lines. */
final class ScanProgress {
  static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long RECORDS_PER_LINE = 1_000;

  private final Supplier<OptionalLong> remaining;
  private final PrintWriter err;
  private final LongSupplier nanos;
  private long scanned;
  private long shownRecords;
  private long shownNanos;

  ScanProgress(Supplier<OptionalLong> remaining, PrintWriter err, LongSupplier nanos) {
    this.remaining = remaining;
    this.err = err;
    this.nanos = nanos;
    this.shownNanos = nanos.getAsLong();
  }

  void advance(long records, long printedSoFar) {
    scanned += records;
    if (scanned - shownRecords < RECORDS_PER_LINE
        || nanos.getAsLong() - shownNanos < INTERVAL_NANOS) {
      return;
    }
    shownRecords = scanned;
    shownNanos = nanos.getAsLong();
    OptionalLong left = remaining.get();
    String part = left.isEmpty() ? "" : " (" + 100 * scanned / (scanned + left.getAsLong()) + "%)";
    err.println(
        String.format(Locale.ROOT, "Read %,d records%s, printed %,d", scanned, part, printedSoFar));
  }
}
