package io.millrace.bench.growth;

import java.nio.file.Path;
import java.util.List;

/**
 * A client in another language, with its program in {@code system-tests/readers}.
 *
 * @param command lacks the brokers' addresses and the topic
 */
public record ForeignClient(String name, List<String> command) {
  /** The clients that {@code .ci/setup.d/readers.sh} has installed in a directory. */
  public static List<ForeignClient> all(Path sources, Path installed) {
    String script = sources.resolve("roundtrip.py").toString();
    String debian = "/usr/bin/python3";
    String conda = installed.resolve("conda/bin/python").toString();
    String javaScript = installed.resolve("roundtrip.js").toString();
    return List.of(
        new ForeignClient("librdkafka", List.of(debian, script, "librdkafka")),
        new ForeignClient("kafka-python-2.0", List.of(debian, script, "kafka-python")),
        new ForeignClient("kafka-python-2.3", List.of(conda, script, "kafka-python")),
        new ForeignClient("aiokafka", List.of(conda, script, "aiokafka")),
        new ForeignClient("kafkajs", List.of("node", javaScript, "kafkajs")),
        new ForeignClient("platformatic", List.of("node", javaScript, "platformatic")),
        new ForeignClient(
            "sarama",
            List.of(
                "env",
                "GO111MODULE=off",
                "GOPATH=/usr/share/gocode",
                "GOCACHE=" + installed.resolve("go-cache"),
                "/usr/bin/go",
                "run",
                sources.resolve("roundtrip.go").toString(),
                "sarama")));
  }
}
