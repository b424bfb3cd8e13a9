package io.millrace.metadata.placement;

import static java.util.Objects.requireNonNull;

import io.millrace.api.Internal;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.replica.LogComparator;
import io.millrace.replica.LogExtent;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** Chooses the leader of a partition by the logs of its replicas. Pure. */
@Internal
public final class BestCopyRule {

  /**
   * @param isComplete whether the broker's log is known to have all committed records
   */
  public record Choice(int broker, boolean isComplete) {}

  private BestCopyRule() {}

  /**
   * @param proposed the choice by the metadata alone. It wins ties
   * @param reported the logs of the replicas that could lead now, by broker
   */
  public static Choice choose(
      PartitionImage state, int proposed, Map<Integer, LogExtent> reported) {
    Map<Integer, LogExtent> logs = withoutOverruledHighWatermarks(state, reported);
    // The high watermark of a log from before an unclean election proves nothing, because that
    // election may have given up the committed records.
    logs.replaceAll(
        (id, log) ->
            log.lastEpoch() < state.loss().uncleanEpoch() ? log.withoutHighWatermark() : log);
    if (!state.isElectable(proposed)) {
      logs.putIfAbsent(proposed, LogExtent.EMPTY);
      return new Choice(best(state, proposed, logs, (id, log) -> true), false);
    }
    if (!logs.containsKey(proposed)) {
      return new Choice(proposed, true);
    }
    int electable = best(state, proposed, logs, (id, log) -> state.isElectable(id));
    LogExtent complete = requireNonNull(logs.get(electable));
    if (logs.values().stream().anyMatch(log -> log.provesLossIn(complete))) {
      return new Choice(
          best(state, electable, logs, (id, log) -> log.provesLossIn(complete)), false);
    }
    // A log that continues a complete log is complete too. If the shorter log has lost its end
    // unnoticed, the longer log may have the only copy of acknowledged records.
    return new Choice(best(state, electable, logs, (id, log) -> log.continues(complete)), true);
  }

  /**
   * Drops the high watermarks of logs that missed the last unclean election. Such a log can return
   * much later. Its high watermark must not disqualify a log that continued after that election,
   * whose own stored high watermark may lag by a few seconds.
   *
   * @return a mutable copy
   */
  public static Map<Integer, LogExtent> withoutOverruledHighWatermarks(
      PartitionImage state, Map<Integer, LogExtent> reported) {
    int uncleanEpoch = state.loss().lastUncleanEpoch();
    int newestTrusted =
        reported.entrySet().stream()
            .filter(
                log ->
                    log.getValue().lastEpoch() >= uncleanEpoch || state.isElectable(log.getKey()))
            .mapToInt(log -> log.getValue().lastEpoch())
            .max()
            .orElse(-1);
    Map<Integer, LogExtent> logs = new TreeMap<>(reported);
    logs.replaceAll(
        (id, log) ->
            log.lastEpoch() < Math.min(uncleanEpoch, newestTrusted) && !state.isElectable(id)
                ? log.withoutHighWatermark()
                : log);
    return logs;
  }

  /**
   * @param preferred wins ties, and is also the result if no log competes
   */
  private static int best(
      PartitionImage state,
      int preferred,
      Map<Integer, LogExtent> logs,
      BiPredicate<Integer, LogExtent> competes) {
    Map<Integer, LogExtent> competing = new HashMap<>(logs);
    competing.entrySet().removeIf(log -> !competes.test(log.getKey(), log.getValue()));
    Set<Integer> best = LogComparator.best(competing);
    return best.contains(preferred)
        ? preferred
        : state.replicas().stream().filter(best::contains).findFirst().orElse(preferred);
  }
}
