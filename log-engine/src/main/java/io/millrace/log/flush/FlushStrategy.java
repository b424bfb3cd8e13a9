package io.millrace.log.flush;

/**
 * The ways to divide writes between the journal, which costs the bandwidth for a second copy, and
 * flushes of single files, which cost operations. {@link FlushTuning} chooses between them.
 */
enum FlushStrategy {
  /** The quickest answers from a disk with capacity to spare. */
  LOW_LATENCY,

  /** For a disk that lacks bandwidth. The journal takes only what stays small while it waits. */
  SAVE_BANDWIDTH;

  /** On ext4, a flush writes about this much in addition: a partial page, and the metadata. */
  private static final int FLUSH_OVERHEAD_BYTES = 20 << 10;

  /** A write of this size is unlikely to grow beyond the overhead, and need not wait. */
  private static final int TINY_WRITE_BYTES = 8 << 10;

  /**
   * Writes up to this size go to the journal. The size equals the five default batches that a
   * producer can have in flight, and that arrive together after a stall. With a lower limit, each
   * stall would end in a flush of the segment, which also writes all that was journaled before.
   */
  private static final int SMALL_WRITE_BYTES = 80 << 10;

  /**
   * Whether a write that fits the journal goes there at once.
   *
   * @param isQuiet whether the disk has hardly any other work
   */
  boolean journals(long size, boolean isQuiet) {
    return this == LOW_LATENCY ? size <= SMALL_WRITE_BYTES || isQuiet : size <= TINY_WRITE_BYTES;
  }

  /** Whether a log that has waited for its flush goes to the journal after all. */
  static boolean journalsAfterWaiting(long size) {
    return size <= FLUSH_OVERHEAD_BYTES;
  }
}
