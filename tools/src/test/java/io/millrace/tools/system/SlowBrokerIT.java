package io.millrace.tools.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.tools.CommandNode;
import io.millrace.tools.CommandNode.Ended;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the detection of slow brokers on real nodes. Both cases share one test, because detection
 * starts only after the brokers have run for a while.
 */
@Timeout(300)
class SlowBrokerIT {
  private static final String TOPIC = "orders";
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @Test
  void fullLoadMovesNothing_butAStutteringControllerLosesItsWork(@TempDir Path directory)
      throws Exception {
    try (ProcessCluster cluster =
        ProcessCluster.start(BrokerKind.MILLRACE, directory, 3, Map.of())) {
      cluster.createTopic(TOPIC, 6, 3);
      produceAtFullSpeed(cluster, Duration.ofSeconds(16));
      assertThat(warnings(cluster)).isEmpty();

      int sick = cluster.controller();
      Await.until(
          "the stuttering node is found",
          LIMIT,
          () -> {
            cluster.node(sick).freeze();
            Thread.sleep(600);
            cluster.node(sick).unfreeze();
            Thread.sleep(100);
            return !warnings(cluster).isEmpty();
          });

      assertThat(warnings(cluster)).singleElement().asString().contains("broker=" + sick);
      assertThat(cluster.controller()).isNotEqualTo(sick);
      Await.until(
          "the status names it",
          LIMIT,
          () -> run(cluster, "cluster status").out().contains("Broker " + sick + " is slow: it "));
      Await.until(
          "it has left the in-sync replicas",
          LIMIT,
          () ->
              cluster.describe(TOPIC).partitions().stream()
                  .flatMap(partition -> partition.isr().stream())
                  .noneMatch(node -> node.id() == sick));

      run(cluster, "configs alter --broker-defaults slow.broker.detection.enable=false");
      cluster.awaitInSync(TOPIC);
      assertThat(logged(cluster, "Slow broker is back"))
          .singleElement()
          .asString()
          .contains("detection is off");
    }
  }

  private static void produceAtFullSpeed(ProcessCluster cluster, Duration length) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", cluster.bootstrap(), "buffer.memory", 1 << 20);
    try (var producer =
        new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (long end = System.nanoTime() + length.toNanos(); System.nanoTime() - end < 0; ) {
        producer.send(new ProducerRecord<>(TOPIC, new byte[10]));
      }
    }
  }

  private static List<String> warnings(ProcessCluster cluster) throws Exception {
    return logged(cluster, "Broker is slow");
  }

  private static List<String> logged(ProcessCluster cluster, String text) throws Exception {
    List<String> lines = new ArrayList<>();
    for (NodeProcess node : cluster.nodes()) {
      node.output().lines().filter(line -> line.contains(text)).forEach(lines::add);
    }
    return lines;
  }

  private static Ended run(ProcessCluster cluster, String command) {
    return CommandNode.execute(List.of((command + " -b " + cluster.bootstrap()).split(" ")));
  }
}
