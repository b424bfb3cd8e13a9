package io.millrace.log;

import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Settings of the journal of each log directory, and of the pacing of flushes and reads.
 *
 * @param bytes {@code log.journal.bytes}: about how much disk space it may use; 0 turns it off
 * @param inlineFlushNanos while flushes of the journal take less than this on average, the append
 *     loop does them itself; 0 for never
 * @param tunesFlushes {@code log.flush.tuning.enable}
 * @param pacesReads {@code log.read.pacing.enable}
 * @param compresses whether to compress the next pass on the disk with this meter; may block
 */
public record JournalConfig(
    long bytes,
    long inlineFlushNanos,
    BooleanSupplier tunesFlushes,
    BooleanSupplier pacesReads,
    Predicate<DiskMeter> compresses) {

  @SuppressWarnings("UnnecessaryLambda") // one instance keeps equal configs equal
  private static final BooleanSupplier ON = () -> true;

  @SuppressWarnings("UnnecessaryLambda") // as above
  private static final Predicate<DiskMeter> NEVER = _ -> false;

  public static final JournalConfig DEFAULT = new JournalConfig(256L << 20, 0);

  public static final JournalConfig OFF = new JournalConfig(0, 0);

  public JournalConfig(long bytes, long inlineFlushNanos) {
    this(bytes, inlineFlushNanos, ON, ON, NEVER);
  }

  public JournalConfig compressing(Predicate<DiskMeter> rule) {
    return new JournalConfig(bytes, inlineFlushNanos, tunesFlushes, pacesReads, rule);
  }
}
