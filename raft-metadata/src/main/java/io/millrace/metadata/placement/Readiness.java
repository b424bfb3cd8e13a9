package io.millrace.metadata.placement;

import io.millrace.api.Internal;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Ranks the replicas that could replace a leader, so that the partition does not have to move again
 * soon. The ranking only chooses among replicas that may lead, and never prevents an election.
 *
 * @param warmingUp accepts the brokers that have only just started
 * @param unsteady accepts the brokers that have recently been slower than their peers
 */
@Internal
public record Readiness(IntPredicate warmingUp, IntPredicate unsteady) {

  /** For decisions that know only the metadata, and so only which brokers are marked as slow. */
  public static final Readiness UNKNOWN = new Readiness(id -> false, id -> false);

  /** The replicas with the best successor first. Equally good replicas keep their order. */
  public List<Integer> successors(MetadataImage image, PartitionImage state) {
    return state.replicas().stream()
        .sorted(Comparator.comparingInt(id -> rank(image, state, id)))
        .toList();
  }

  private int rank(MetadataImage image, PartitionImage state, int broker) {
    if (image.isSlow(broker)) {
      return 2;
    }
    // Passing over a preferred replica only for its age would add a move a few seconds later.
    boolean avoided =
        warmingUp.test(broker) ? broker != state.preferredLeader() : unsteady.test(broker);
    return avoided ? 1 : 0;
  }
}
