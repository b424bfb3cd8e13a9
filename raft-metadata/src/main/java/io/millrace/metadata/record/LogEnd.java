package io.millrace.metadata.record;

import io.millrace.api.Internal;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where the log of a replica ends. Of two logs, the greater has all committed records of the other.
 *
 * @param epoch the leader epoch of its last record; -1 if there is none
 */
public record LogEnd(int epoch, long offset) implements Comparable<LogEnd> {
  public static final LogEnd EMPTY = new LogEnd(-1, 0);

  /** For a partition that waits for a replica. No log is ahead of this. */
  public static final LogEnd UNDECIDED = new LogEnd(Integer.MAX_VALUE, 0);

  /**
   * Makes the logs of a partition comparable. A log whose records are all uploaded or expired may
   * know no epoch. Everything before its end was committed, so it gets the newest epoch of the
   * shorter logs.
   *
   * @param ends by broker
   */
  @Internal
  public static Map<Integer, LogEnd> withInferredEpochs(Map<Integer, LogEnd> ends) {
    Map<Integer, LogEnd> inferred = new TreeMap<>(ends);
    inferred.replaceAll((broker, end) -> end.epoch >= 0 ? end : end.afterShorterLogs(ends));
    return inferred;
  }

  private LogEnd afterShorterLogs(Map<Integer, LogEnd> ends) {
    int newest =
        ends.values().stream()
            .filter(other -> other.offset < offset)
            .mapToInt(LogEnd::epoch)
            .reduce(epoch, Math::max);
    return new LogEnd(newest, offset);
  }

  @Override
  public int compareTo(LogEnd other) {
    return epoch != other.epoch
        ? Integer.compare(epoch, other.epoch)
        : Long.compare(offset, other.offset);
  }
}
