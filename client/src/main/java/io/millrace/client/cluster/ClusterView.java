package io.millrace.client.cluster;

import io.millrace.client.BrokerInfo;
import io.millrace.client.TopicPartition;
import io.millrace.client.cluster.TopicView.PartitionView;
import io.millrace.protocol.Uuid;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The client's metadata of the cluster. Immutable; each response replaces it as a whole.
 *
 * @param controllerId -1 when unknown
 * @param brokers by id; empty before the first answer
 * @param topics by name; only requested ones
 * @param namesById for answers that carry ids only; kept here, because each fetch and produce
 *     request needs it
 */
public record ClusterView(
    @Nullable String clusterId,
    int controllerId,
    Map<Integer, BrokerInfo> brokers,
    Map<String, TopicView> topics,
    Map<Uuid, String> namesById) {

  /** Before the first answer. */
  public static final ClusterView UNKNOWN = new ClusterView(null, -1, Map.of(), Map.of());

  public ClusterView {
    brokers = Map.copyOf(brokers);
    // Numbered names have neighboring hash codes, which make the maps of Map.copyOf slow.
    topics = Collections.unmodifiableMap(new HashMap<>(topics));
    namesById = Collections.unmodifiableMap(namesById);
  }

  public ClusterView(
      @Nullable String clusterId,
      int controllerId,
      Map<Integer, BrokerInfo> brokers,
      Map<String, TopicView> topics) {
    this(clusterId, controllerId, brokers, topics, namesById(topics));
  }

  public @Nullable TopicView topic(String name) {
    return topics.get(name);
  }

  /** Null when the topic or the partition is unknown. */
  public @Nullable PartitionView partition(TopicPartition partition) {
    TopicView topic = topics.get(partition.topic());
    return topic == null || partition.partition() >= topic.partitionCount()
        ? null
        : topic.partitions().get(partition.partition());
  }

  /** The partition's leader; null if unknown. */
  public @Nullable BrokerInfo leaderOf(TopicPartition partition) {
    PartitionView view = partition(partition);
    return view == null ? null : brokers.get(view.leader());
  }

  /** -1 when the partition or its epoch is unknown. */
  public int leaderEpochOf(TopicPartition partition) {
    PartitionView view = partition(partition);
    return view == null ? -1 : view.leaderEpoch();
  }

  /** All zero when unknown. */
  public Uuid topicId(String name) {
    TopicView topic = topics.get(name);
    return topic == null ? Uuid.ZERO : topic.id();
  }

  private static Map<Uuid, String> namesById(Map<String, TopicView> topics) {
    Map<Uuid, String> names = HashMap.newHashMap(topics.size());
    topics.values().forEach(topic -> names.put(topic.id(), topic.name()));
    return names;
  }

  ClusterView without(Set<String> names) {
    Map<String, TopicView> rest = new HashMap<>(topics);
    rest.keySet().removeAll(names);
    return new ClusterView(clusterId, controllerId, brokers, rest);
  }

  /**
   * The next view: new metadata for the topics in the response, and the old metadata for the
   * others.
   */
  ClusterView with(ClusterView answer) {
    Map<String, TopicView> merged = new HashMap<>(topics);
    answer.topics.forEach((name, topic) -> {
      TopicView earlier = topics.get(name);
      merged.put(name, earlier == null ? topic : topic.mergedOver(earlier));
    });
    return new ClusterView(answer.clusterId, answer.controllerId, answer.brokers, merged);
  }
}
