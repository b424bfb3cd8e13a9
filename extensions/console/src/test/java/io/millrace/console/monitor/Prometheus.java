package io.millrace.console.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.console.HttpNodes;
import io.millrace.console.RawHttp;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The real Prometheus and promtool from the PATH. Without them, a test is skipped unless CI
 * requires it.
 */
record Prometheus(Process process, RawHttp http) implements AutoCloseable {
  static final Path MONITORING = Path.of("../../deploy/monitoring").toAbsolutePath().normalize();

  static Prometheus scraping(List<String> targets, Path directory) throws IOException {
    int port = HttpNodes.freePorts(1).get(0);
    Path config =
        Files.writeString(
            directory.resolve("prometheus.yml"),
            """
        global: {scrape_interval: 2s}
        scrape_configs:
          - job_name: millrace
            static_configs: [{targets: ['%s']}]
        """
                .formatted(String.join("', '", targets)));
    var command =
        new ProcessBuilder(
            "prometheus",
            "--config.file=" + config,
            "--storage.tsdb.path=" + directory.resolve("data"),
            "--web.listen-address=127.0.0.1:" + port);
    return new Prometheus(
        start(command.redirectOutput(directory.resolve("prometheus.log").toFile())),
        RawHttp.plain(port));
  }

  static void assertPromtoolAccepts(String input, String... arguments)
      throws IOException, InterruptedException {
    Process tool =
        start(
            new ProcessBuilder(Stream.concat(Stream.of("promtool"), Stream.of(arguments)).toList())
                .directory(MONITORING.toFile()));
    try (var in = tool.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    }
    String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
    assertThat(tool.waitFor()).as(output).isZero();
  }

  private static Process start(ProcessBuilder command) throws IOException {
    try {
      return command.redirectErrorStream(true).start();
    } catch (IOException missing) {
      String message =
          "This test is skipped without "
              + command.command().get(0)
              + " (Debian package prometheus).";
      System.err.println(message);
      assumeTrue(System.getenv("MILLRACE_REQUIRE_PROMETHEUS") != null, message);
      throw missing;
    }
  }

  /** The number of series with a value other than NaN. */
  int count(String query) {
    RawHttp.Answer answer =
        http.get("/api/v1/query?query=" + URLEncoder.encode("count((" + query + ") >= 0)", UTF_8));
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    return answer.json().at("/data/result/0/value/1").asInt();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
