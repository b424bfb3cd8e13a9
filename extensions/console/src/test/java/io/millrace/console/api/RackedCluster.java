package io.millrace.console.api;

import static io.millrace.console.HttpNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Admin;
import io.millrace.client.Consumer;
import io.millrace.client.NewTopic;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Serializers;
import io.millrace.client.TopicPartition;
import io.millrace.console.HttpNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Nodes 1 and 2 in rack a, and node 3 in rack b. Node 1 leads all topics. */
public final class RackedCluster implements AutoCloseable {
  public static final int RECORD_BYTES = 900_000;

  private final HttpNodes nodes;
  private final Admin admin;

  public RackedCluster(Path directory) {
    nodes =
        new HttpNodes(
                directory,
                3,
                id ->
                    Map.of(
                        "broker.rack",
                        id == 3 ? "b" : "a",
                        "remote.storage.url",
                        directory.resolve("store").toUri().toString(),
                        "share.coordinator.state.topic.num.partitions",
                        "1"))
            .startAll();
    admin = Admin.builder().bootstrapServers(nodes.address(1)).build();
    eventually(
        () ->
            assertThat(api().get("/cluster").get("nodes").findValuesAsText("up"))
                .containsExactly("true", "true", "true"));
  }

  public HttpNodes nodes() {
    return nodes;
  }

  public Admin admin() {
    return admin;
  }

  public ApiClient api() {
    return new ApiClient(nodes.http(1).port(), "");
  }

  public void create(String topic, Map<String, String> configs) {
    admin.createTopic(NewTopic.of(topic, Map.of(0, List.of(1, 2, 3))).withConfigs(configs)).join();
  }

  /** Writes one record. */
  public void send(String topic, Map<String, String> settings) {
    try (var producer =
        Producer.builder(Serializers.string(), Serializers.string())
            .bootstrapServers(nodes.address(1))
            .properties(settings)
            .build()) {
      producer.send(ProducerRecord.of(topic, "x".repeat(RECORD_BYTES))).join();
    }
  }

  /** Reads all records of a topic. */
  public void read(String topic, int records, String rack) {
    try (var consumer =
        Consumer.builder()
            .bootstrapServers(nodes.address(1))
            .clientRack(rack)
            .properties(Map.of("auto.offset.reset", "earliest"))
            .build()) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      int[] seen = {0};
      eventually(
          () ->
              assertThat(seen[0] += consumer.poll(Duration.ofMillis(200)).count())
                  .isEqualTo(records));
    }
  }

  @Override
  public void close() {
    admin.close();
    nodes.close();
  }
}
