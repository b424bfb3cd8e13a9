package io.millrace.bench.metadata;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Wait;
import io.millrace.client.Admin;
import io.millrace.client.ConfigChange;
import io.millrace.client.ConfigResource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * The topic configs of Millrace or Kafka as a {@link Store}. Both get our client, because Kafka's
 * sends only one request at a time to each broker.
 */
public final class ConfigStore implements Store {
  static final String CONFIG = "delete.retention.ms";
  private static final int PARTITIONS_PER_TOPIC = 10;
  private static final int PARTITIONS_PER_REQUEST = 1_000;

  private final Cluster cluster;
  private final int idlePartitions;
  private final List<Admin> clients = new ArrayList<>();

  /**
   * Takes over a cluster that has not started yet.
   *
   * @param idlePartitions how many other partitions it gets, with one replica, in topics that set a
   *     config
   */
  public ConfigStore(Cluster cluster, int idlePartitions) {
    this.cluster = cluster;
    this.idlePartitions = idlePartitions;
  }

  @Override
  public void start() throws Exception {
    cluster.format();
    cluster.start();
    for (int from = 0; from < idlePartitions; from += PARTITIONS_PER_REQUEST) {
      createIdle(from, Math.min(from + PARTITIONS_PER_REQUEST, idlePartitions));
    }
    for (int key = 0; key < KEYS; key++) {
      cluster.clients().createOnce("key-" + key, 1, 1);
      clients.add(Admin.builder().bootstrapServers(cluster.clients().bootstrap()).build());
    }
  }

  private void createIdle(int from, int to) throws Exception {
    List<NewTopic> topics = new ArrayList<>();
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int first = from; first < to; first += PARTITIONS_PER_TOPIC) {
      String name = "idle-" + first;
      int count = Math.min(PARTITIONS_PER_TOPIC, to - first);
      topics.add(new NewTopic(name, count, (short) 1).configs(Map.of(CONFIG, "1")));
      Clients.partitions(name, count).forEach(one -> ends.put(one, OffsetSpec.latest()));
    }
    var admin = cluster.clients().admin();
    admin.createTopics(topics).all().get();
    Wait.until(
        "the idle partitions", () -> admin.listOffsets(ends).all().get().size() == ends.size());
    System.err.printf("Created %d of %d partitions%n", to, idlePartitions);
  }

  @Override
  public void write(int client, int key, long value) throws Exception {
    var change =
        Map.of(
            ConfigResource.topic("key-" + key),
            List.of(ConfigChange.set(CONFIG, Long.toString(value))));
    for (var result : clients.get(client).alterConfigs(change, false).values()) {
      result.get();
    }
  }

  @Override
  public void close() {
    try (cluster) {
      clients.forEach(Admin::close);
    }
  }
}
