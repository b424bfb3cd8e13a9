package io.millrace.metadata.record;

/**
 * Where the log of a replica ends. Of two logs, the greater has all committed records of the other.
 *
 * @param epoch the leader epoch of its last record; -1 if there is none
 */
public record LogEnd(int epoch, long offset) implements Comparable<LogEnd> {
  public static final LogEnd EMPTY = new LogEnd(-1, 0);

  /** For a partition that waits for a replica. No log is ahead of this. */
  public static final LogEnd UNDECIDED = new LogEnd(Integer.MAX_VALUE, 0);

  @Override
  public int compareTo(LogEnd other) {
    return epoch != other.epoch
        ? Integer.compare(epoch, other.epoch)
        : Long.compare(offset, other.offset);
  }
}
