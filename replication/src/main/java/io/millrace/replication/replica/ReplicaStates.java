package io.millrace.replication.replica;

import io.millrace.common.concurrent.ConfinedTo;
import io.millrace.log.TopicPartitionId;
import io.millrace.protocol.Uuid;
import io.millrace.replication.replica.ReplicaState.Closing;
import io.millrace.replication.replica.ReplicaState.Open;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The {@link ReplicaState} of each partition. A topic keeps its states if its name changes. */
@ConfinedTo("the registry's loop; states and partitions are read by any thread")
public final class ReplicaStates {

  private record Key(Uuid topicId, int partition) {}

  private final Map<Key, ReplicaState> states = new ConcurrentHashMap<>();

  // Two indexes of the states. Only change() writes them.
  private final Map<Key, ReplicatedPartition> partitions = new ConcurrentHashMap<>();
  private final Map<String, Integer> closingByName = new HashMap<>();

  private int openCount;

  public @Nullable ReplicaState get(Uuid topicId, int partition) {
    return states.get(new Key(topicId, partition));
  }

  public @Nullable ReplicaState get(TopicPartitionId id) {
    return get(id.topicId(), id.partition());
  }

  /** Returns a snapshot of the states of one kind. */
  public <S extends ReplicaState> List<S> all(Class<S> kind) {
    return states.values().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** Whether every state is {@link Open}. Only for the registry's loop. */
  public boolean areAllOpen() {
    return openCount == states.size();
  }

  public @Nullable ReplicatedPartition partition(Uuid topicId, int partition) {
    return partitions.get(new Key(topicId, partition));
  }

  public @Nullable ReplicatedPartition partition(TopicPartitionId id) {
    return partition(id.topicId(), id.partition());
  }

  /** Returns a live view. */
  public Collection<ReplicatedPartition> partitions() {
    return partitions.values();
  }

  /** Whether a {@link Closing} log of any topic has this directory name. */
  public boolean isNameClosing(TopicPartitionId id) {
    return closingByName.containsKey(id.directoryName());
  }

  public void set(ReplicaState next) {
    change(next.id(), next);
  }

  public void remove(TopicPartitionId id) {
    change(id, null);
  }

  private void change(TopicPartitionId id, @Nullable ReplicaState next) {
    Key key = new Key(id.topicId(), id.partition());
    ReplicaState before = next == null ? states.remove(key) : states.put(key, next);
    partitions.compute(key, (same, old) -> next == null ? null : next.partition());
    openCount += (next instanceof Open ? 1 : 0) - (before instanceof Open ? 1 : 0);
    if (before instanceof Closing closed) {
      closingByName.computeIfPresent(
          closed.id().directoryName(), (name, count) -> count == 1 ? null : count - 1);
    }
    if (next instanceof Closing) {
      closingByName.merge(id.directoryName(), 1, Integer::sum);
    }
  }
}
