package io.millrace.tools.metadata;

import static io.millrace.tools.CommandNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.Admin;
import io.millrace.client.ConfigChange;
import io.millrace.client.ConfigResource;
import io.millrace.client.MetadataEntries;
import io.millrace.protocol.message.ReadMetadataChangesRequest;
import io.millrace.protocol.message.ReadMetadataChangesResponse;
import io.millrace.protocol.network.Connection;
import io.millrace.protocol.network.ConnectionConfig;
import io.millrace.protocol.network.NetworkLoops;
import io.millrace.tools.CommandNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataWatchTest {
  private static CommandNode node;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new CommandNode(directory, Map.of());
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void watch_deliversEveryChangeOnceAndInOrder_fromAnEarlierRevision() {
    node.run("topics create orders");
    long seen = revision();
    setRetention("orders", 0);
    var writer =
        CompletableFuture.runAsync(
            () -> IntStream.range(1, 30).forEach(i -> setRetention("orders", i)));

    List<String> values = new ArrayList<>();
    while (values.size() < 30) {
      MetadataEntries changes = get(node.admin().watchMetadata("/configs/topics/orders/", seen));
      changes.entries().forEach(change -> values.add(change.value()));
      seen = changes.revision();
    }

    get(writer);
    assertThat(values)
        .isEqualTo(IntStream.range(0, 30).mapToObj(i -> "{\"value\":\"" + i + "\"}").toList());
  }

  @Test
  void change_endsTheWaitAtOnce_alsoBehindAQuietWatch() throws Exception {
    node.run("topics create returns");
    try (NetworkLoops loops = new NetworkLoops("test", 1)) {
      Connection connection =
          get(
              Connection.connect(
                  loops,
                  "localhost",
                  node.node().listeners().get(0).port(),
                  ConnectionConfig.withClientId("test")));
      var quiet = watchFor30Seconds(connection, "/acls/");
      var busy = watchFor30Seconds(connection, "/configs/topics/returns/");
      node.run("topics create unrelated");
      assertThat(quiet).isNotDone();

      setRetention("returns", 5);

      assertThat(busy.get(20, TimeUnit.SECONDS).changes()).hasSize(1);
      assertThat(get(quiet).changes()).isEmpty();
    }
  }

  @Test
  void closingTheAdmin_endsItsWatches() {
    CompletableFuture<MetadataEntries> watch;
    try (Admin admin = Admin.builder().bootstrapServers(node.bootstrap()).build()) {
      watch = admin.watchMetadata("/acls/", revision());
    }

    assertThatThrownBy(() -> get(watch)).hasMessageContaining("closed");
  }

  @Test
  void impossibleRevision_isRefused() {
    assertThat(node.run("metadata watch --after -2").err()).contains("is -2, expected 0 or more");
    assertThat(node.run("metadata watch --after 99999").err())
        .contains("is 99999, but the newest revision is");
  }

  private static CompletableFuture<ReadMetadataChangesResponse> watchFor30Seconds(
      Connection connection, String prefix) {
    return connection.send(
        new ReadMetadataChangesRequest(prefix, revision(), true, 30_000),
        ReadMetadataChangesResponse.class,
        Duration.ofMinutes(1));
  }

  private static long revision() {
    return get(node.admin().readMetadata("/cluster/id")).revision();
  }

  private static void setRetention(String topic, int millis) {
    var change = List.of(ConfigChange.set("retention.ms", Integer.toString(millis)));
    node.admin()
        .alterConfigs(Map.of(ConfigResource.topic(topic), change), false)
        .values()
        .forEach(CommandNode::get);
  }
}
