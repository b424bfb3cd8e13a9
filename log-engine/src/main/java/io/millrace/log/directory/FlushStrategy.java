package io.millrace.log.directory;

import io.millrace.log.journal.Journal;

/**
 * The ways to divide writes between the journal, which costs the bandwidth for a second copy, and
 * flushes of single files, which cost operations. {@link FlushTuning} chooses among them.
 */
enum FlushStrategy {
  /** The quickest answers from a disk with capacity to spare. */
  LOW_LATENCY,

  /** For a disk that lacks bandwidth. The journal takes only a quarter of the bytes. */
  SAVE_BANDWIDTH,

  /** For a disk that has to seek. The journal takes every write that fits. */
  SAVE_OPERATIONS;

  /** A flush writes at least this much in addition: a partial page, and the file's metadata. */
  private static final int FLUSH_OVERHEAD_BYTES = 8 << 10;

  /** Up to this size, a second copy takes less time than a flush. */
  private static final int SMALL_WRITE_BYTES = Journal.MAX_ENTRY_BYTES / 2;

  /**
   * Whether a write that fits the journal goes there.
   *
   * @param isQuiet whether the disk has hardly any other work
   * @param journaledShare the journal's share of the latest bytes, from 0 to 1
   */
  boolean journals(long size, boolean isQuiet, double journaledShare) {
    return switch (this) {
      case LOW_LATENCY -> size <= SMALL_WRITE_BYTES || isQuiet;
      case SAVE_BANDWIDTH ->
          size <= FLUSH_OVERHEAD_BYTES || (size <= SMALL_WRITE_BYTES && journaledShare < 0.25);
      case SAVE_OPERATIONS -> true;
    };
  }
}
