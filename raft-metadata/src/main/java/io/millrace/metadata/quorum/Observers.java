package io.millrace.metadata.quorum;

import io.millrace.metadata.quorum.proto.VoterIdentity;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that can become voters, as the leader knows them. They announce themselves every
 * second, and are forgotten when they stop.
 *
 * <p>Thread-safe.
 */
final class Observers {

  private static final int FORGET_AFTER_TICKS = 4;
  private static final int MAX_OBSERVERS = 1_000;

  private final Map<Integer, Observer> byNode = new HashMap<>();
  private int age;

  /**
   * @param listed the voters in its configuration
   * @param ticks the time since it announced itself
   */
  private record Observer(VoterIdentity identity, Set<Integer> listed, int ticks) {}

  /** Call this once a second on the leader. */
  synchronized void tick() {
    age++;
    byNode.replaceAll((id, one) -> new Observer(one.identity(), one.listed(), one.ticks() + 1));
    byNode.values().removeIf(one -> one.ticks() > FORGET_AFTER_TICKS);
  }

  /** Call this when this node does not lead. */
  synchronized void clear() {
    age = 0;
    byNode.clear();
  }

  /** Whether some nodes may not have found this leader yet. */
  synchronized boolean mayMissSome() {
    return age < FORGET_AFTER_TICKS;
  }

  /**
   * Remembers a node.
   *
   * @return another node with the same id, which is kept instead; null if there is none
   */
  synchronized @Nullable VoterIdentity announced(VoterIdentity node, Set<Integer> listed) {
    Observer known = byNode.get(node.getNodeId());
    if (known != null && !Voters.same(known.identity(), node)) {
      return known.identity();
    }
    if (known != null || byNode.size() < MAX_OBSERVERS) {
      byNode.put(node.getNodeId(), new Observer(node, listed, 0));
    }
    return null;
  }

  synchronized void forget(int nodeId) {
    byNode.remove(nodeId);
  }

  synchronized @Nullable VoterIdentity find(int nodeId) {
    Observer known = byNode.get(nodeId);
    return known == null ? null : known.identity();
  }

  synchronized Set<Integer> listedBy(int nodeId) {
    Observer known = byNode.get(nodeId);
    return known == null ? Set.of() : known.listed();
  }

  synchronized List<VoterIdentity> all() {
    return byNode.values().stream()
        .map(Observer::identity)
        .sorted(Comparator.comparingInt(VoterIdentity::getNodeId))
        .toList();
  }
}
