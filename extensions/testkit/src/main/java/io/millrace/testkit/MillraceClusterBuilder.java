package io.millrace.testkit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The size, settings and topics of a {@link MillraceCluster}. */
public final class MillraceClusterBuilder {
  private static final int MAX_NODES = 9;

  private static final Set<String> RESERVED_KEYS =
      Set.of(
          "node.id",
          "broker.id",
          "process.roles",
          "listeners",
          "controller.quorum.voters",
          "controller.quorum.bootstrap.servers",
          "log.dir",
          "log.dirs",
          "metadata.log.dir");

  /** For a quick start. None of them weakens a guarantee. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "offsets.topic.num.partitions", "1",
          "transaction.state.log.num.partitions", "1",
          "share.coordinator.state.topic.num.partitions", "1",
          "log.journal.bytes", "0",
          "log.scrub.io.max.bytes.per.second", "0",
          "log.cleaner.dedupe.buffer.size", "2097152",
          "num.network.threads", "1",
          "num.replica.fetchers", "1",
          // Leaders move only when the test says so.
          "auto.leader.rebalance.enable", "false",
          "slow.broker.detection.enable", "false");

  private record Topic(String name, int partitions, Map<String, String> configs) {}

  private final Map<String, String> settings = new HashMap<>(DEFAULTS);
  private final List<Topic> topics = new ArrayList<>();
  private int nodes = 1;
  private boolean hasRegistry;
  private List<Integer> ports = List.of();

  MillraceClusterBuilder() {}

  /** The number of nodes; 1 by default. A majority must run for the cluster to work. */
  public MillraceClusterBuilder nodes(int count) {
    if (count < 1 || count > MAX_NODES) {
      throw new IllegalArgumentException(
          "the number of nodes is " + count + ", expected 1 to " + MAX_NODES);
    }
    nodes = count;
    return this;
  }

  /** The port of each node, or 0 for a free one. */
  void ports(List<Integer> fixed) {
    if (fixed.size() != nodes) {
      throw new IllegalArgumentException(
          "the ports are " + fixed + ", expected one for each of " + nodes + " nodes");
    }
    ports = fixed;
  }

  /** A setting of all nodes, such as {@code auto.create.topics.enable}. */
  public MillraceClusterBuilder setting(String key, String value) {
    if (RESERVED_KEYS.contains(key)) {
      throw new IllegalArgumentException(
          key + " cannot be set, because the test kit chooses ids, ports and directories");
    }
    settings.put(key, Objects.requireNonNull(value, key));
    return this;
  }

  /** Gives each node a schema registry; see {@link MillraceCluster#schemaRegistryUrl}. */
  public MillraceClusterBuilder schemaRegistry() {
    hasRegistry = true;
    return this;
  }

  /** A topic that exists from the start. */
  public MillraceClusterBuilder topic(String name, int partitions) {
    return topic(name, partitions, Map.of());
  }

  /** A topic with configs that exists from the start. */
  public MillraceClusterBuilder topic(String name, int partitions, Map<String, String> configs) {
    topics.add(new Topic(name, partitions, Map.copyOf(configs)));
    return this;
  }

  /**
   * Starts the cluster and waits until clients can use it.
   *
   * @throws IllegalArgumentException if a setting or a topic is invalid
   */
  public MillraceCluster start() {
    MillraceCluster cluster = new MillraceCluster(nodes, ports, settings, hasRegistry);
    try {
      cluster.awaitSettled();
      topics.forEach(
          topic -> cluster.createTopic(topic.name(), topic.partitions(), topic.configs()));
      return cluster;
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  static MillraceClusterBuilder of(
      EmbeddedMillrace annotation, UnaryOperator<String> placeholders) {
    MillraceClusterBuilder builder = new MillraceClusterBuilder().nodes(annotation.nodes());
    builder.hasRegistry = annotation.schemaRegistry();
    if (annotation.topics().length == 0 && annotation.partitions() > 1) {
      builder.setting("num.partitions", Integer.toString(annotation.partitions()));
    }
    for (String topic : annotation.topics()) {
      builder.topic(placeholders.apply(topic), annotation.partitions());
    }
    for (String setting : annotation.settings()) {
      String[] parts = setting.split("=", 2);
      if (parts.length != 2) {
        throw new IllegalArgumentException(
            "@EmbeddedMillrace has the setting '" + setting + "', expected KEY=VALUE");
      }
      builder.setting(parts[0].strip(), parts[1]);
    }
    return builder;
  }
}
