package io.millrace.metadata.placement;

import io.millrace.api.Internal;
import io.millrace.metadata.image.PartitionImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;

/** Chooses the leader of a partition by the logs of its replicas. Pure. */
@Internal
public final class BestCopyRule {

  private BestCopyRule() {}

  /**
   * @param proposed the choice by the metadata alone. It wins ties
   * @param reported the logs of the replicas that could lead now, by broker
   */
  public static int choose(PartitionImage state, int proposed, Map<Integer, LogExtent> reported) {
    Map<Integer, LogExtent> logs = new HashMap<>();
    reported.forEach((id, log) -> logs.put(id, log.after(state.loss())));
    if (!state.isElectable(proposed)) {
      logs.putIfAbsent(proposed, LogExtent.EMPTY);
      return best(state, proposed, logs, id -> true);
    }
    if (!logs.containsKey(proposed)) {
      return proposed;
    }
    int electable = best(state, proposed, logs, state::isElectable);
    return best(
        state, electable, logs, id -> extentOf(id, logs).provesLossIn(extentOf(electable, logs)));
  }

  private static int best(
      PartitionImage state, int first, Map<Integer, LogExtent> logs, IntPredicate competes) {
    int best = first;
    for (int id : state.replicas()) {
      if (logs.containsKey(id)
          && competes.test(id)
          && extentOf(id, logs).isBetterThan(extentOf(best, logs))) {
        best = id;
      }
    }
    return best;
  }

  private static LogExtent extentOf(int broker, Map<Integer, LogExtent> logs) {
    return Objects.requireNonNull(logs.get(broker));
  }
}
