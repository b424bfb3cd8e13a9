package io.millrace.console;

import static io.millrace.console.HttpNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.Admin;
import io.millrace.client.NewTopic;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ProbesIT {
  private static void expect(RawHttp http, String probe, int status, String text) {
    eventually(
        () -> {
          RawHttp.Answer answer = http.with("Host", "any-name").get("/health/" + probe);
          assertThat(answer.body()).contains(text).doesNotContain("orders");
          assertThat(answer.status()).isEqualTo(status);
        });
  }

  @Test
  void probes_followTheStartAndTheLossOfNodes(@TempDir Path directory) {
    try (HttpNodes nodes = new HttpNodes(directory, 3, id -> Map.of());
        Admin admin = Admin.builder().bootstrapServers(nodes.address(1)).build()) {
      RawHttp first = nodes.http(1);
      nodes.start(1);
      expect(first, "live", 200, "ok");
      expect(first, "ready", 503, "starting");
      assertThat(first.get("/api/v1/session").status()).isEqualTo(503);
      assertThat(first.get("/metrics").body().lines().filter(line -> !line.startsWith("#")))
          .containsExactlyInAnyOrder(
              "millrace_node_running 0.0",
              "millrace_quorum_has_leader 0.0",
              "millrace_quorum_is_leader 0.0",
              "millrace_series_dropped 0.0");

      nodes.start(2);
      nodes.start(3);
      IntStream.rangeClosed(1, 3).forEach(id -> expect(nodes.http(id), "ready", 200, "ok"));
      assertThat(first.get("/metrics").body()).contains("millrace_node_running 1.0");
      admin.createTopic(NewTopic.of("orders", 3, 3)).join();
      expect(first, "cluster", 200, "ok");
      expect(first, "safe-to-stop", 200, "ok");

      nodes.node(3).kill().join();
      expect(first, "cluster", 503, "under-replicated partitions: 3");
      expect(first, "safe-to-stop", 503, "too few in-sync replicas: 3; the quorum would lose");
      expect(first, "safe-to-stop?only=temporary", 503, "replicas: 3; the quorum would lose");
      expect(first, "ready", 200, "ok");

      nodes.start(3);
      expect(nodes.http(3), "ready", 200, "ok");
      assertThat(
              Objects.requireNonNull(nodes.node(3).image().topics().topic("orders")).partitions())
          .allMatch(partition -> partition.isr().contains(3));

      admin.createTopic(NewTopic.of("scratch", 3, 1)).join();
      expect(first, "safe-to-stop", 503, "waiting does not help");
      expect(first, "safe-to-stop?only=temporary", 200, "ok");

      nodes.node(2).kill().join();
      nodes.node(3).kill().join();
      expect(first, "cluster", 503, "no controller answers");
      expect(first, "live", 200, "ok");
    }
  }

  @Test
  void ready_afterARestartOnAFullDisk_claimsNoProgress(@TempDir Path directory) {
    try (HttpNodes nodes = new HttpNodes(directory, 3, id -> Map.of()).startAll();
        Admin admin = Admin.builder().bootstrapServers(nodes.address(1)).build()) {
      admin.createTopic(NewTopic.of("orders", 3, 3)).join();

      nodes.fillDisk(3);
      nodes.start(3);

      expect(nodes.http(1), "cluster", 503, "full disks whose replicas are out of sync: 1");
      expect(nodes.http(3), "ready", 503, "replicas that are out of sync: 3");
    }
  }

  @Test
  void takenPort_stopsTheNodeOnlyIfItWasConfigured(@TempDir Path directory) throws IOException {
    try (ServerSocket taken = new ServerSocket(0);
        HttpNodes configured =
            new HttpNodes(
                directory.resolve("a"),
                1,
                id -> Map.of("http.listener", "localhost:" + taken.getLocalPort()));
        HttpNodes defaults =
            new HttpNodes(
                directory.resolve("b"), 3, id -> Map.of("http.listener", id == 3 ? "off" : ""))) {
      assertThatThrownBy(configured::startAll).hasMessageContaining("Set http.listener");

      defaults.startAll();
      assertThat(Stream.of(1, 2).flatMap(id -> defaults.node(id).consoleUrl().stream()))
          .doesNotHaveDuplicates()
          .allMatch(url -> url.startsWith("http://localhost:809"));
      assertThat(defaults.node(3).consoleUrl()).isEmpty();
    }
  }
}
