package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts fetchers by the sessions that they open for their idle partitions. */
class NumberOfFetchersTest {

  @TempDir Path directory;

  @Test
  void numberInTheFile_appliesUntilAnotherOneIsSet() throws Exception {
    List<Properties> configs = TestNodes.cluster(directory, 2);
    for (Properties config : configs) {
      config.setProperty("num.network.threads", "2");
      config.setProperty("num.replica.fetchers", "2");
    }
    List<CompletableFuture<Node>> starting =
        configs.stream()
            .map(config -> CompletableFuture.supplyAsync(() -> TestNodes.start(config)))
            .toList();
    List<Node> nodes = starting.stream().map(TestNodes::await).toList();
    String address = configs.get(0).getProperty("listeners").split(",")[0];
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    for (int partition = 0; partition < 5; partition++) {
      replicas.put(partition, List.of(1, 2));
    }

    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      admin.createTopics(List.of(new NewTopic("orders", replicas))).all().get();
      Await.eventually(() -> assertThat(sessions(nodes)).isGreaterThanOrEqualTo(2));

      var allBrokers = new ConfigResource(ConfigResource.Type.BROKER, "");
      var five =
          new AlterConfigOp(new ConfigEntry("num.replica.fetchers", "5"), AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(allBrokers, List.of(five))).all().get();

      // The leader keeps the old sessions until it needs their room.
      Await.eventually(() -> assertThat(sessions(nodes)).isGreaterThanOrEqualTo(2 + 5));
    } finally {
      nodes.stream().map(Node::stop).toList().forEach(TestNodes::await);
    }
  }

  private static long sessions(List<Node> nodes) {
    return nodes.stream()
        .mapToLong(node -> node.metrics().gaugeValue("fetch-sessions").orElseThrow())
        .sum();
  }
}
