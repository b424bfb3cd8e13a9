package io.millrace.bench.testkit;

import io.millrace.bench.report.Comparison;
import io.millrace.bench.report.Figure;
import io.millrace.testkit.MillraceCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.test.KafkaClusterTestKit;
import org.apache.kafka.common.test.TestKitNodes;

/**
 * Times what a test pays for a broker: start one node, create a topic, get a record acknowledged,
 * stop. Both kits get the same client calls. They take turns, each time in a new JVM.
 */
public final class TestKitBench {
  private static final String MILLRACE = "MillraceCluster";
  private static final String KAFKA = "KafkaClusterTestKit";
  private static final int JVMS = 5;
  private static final int WARM_CYCLES = 7;

  private TestKitBench() {}

  /** With the name of a kit, prints the milliseconds of each of its cycles. */
  public static void main(String[] args) throws Exception {
    if (args.length == 0) {
      var results = new Comparison(MILLRACE, KAFKA);
      for (int i = 0; i < JVMS; i++) {
        results.add("start, first record, stop", inNewJvm(MILLRACE), inNewJvm(KAFKA));
      }
      System.out.print(results.table());
      return;
    }
    for (int i = 0; i <= WARM_CYCLES; i++) {
      long began = System.nanoTime();
      if (args[0].equals(KAFKA)) {
        cycleKafka();
      } else {
        cycleMillrace();
      }
      System.err.println((System.nanoTime() - began) / 1e6);
    }
    System.exit(0);
  }

  private static List<Figure> inNewJvm(String kit) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process child =
        new ProcessBuilder(
                java,
                "-cp",
                System.getProperty("java.class.path"),
                TestKitBench.class.getName(),
                kit)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    List<String> lines = child.errorReader().lines().toList();
    if (child.waitFor() != 0) {
      throw new IllegalStateException(kit + " failed:\n" + String.join("\n", lines));
    }
    List<Double> times =
        lines.stream().filter(line -> line.matches("[\\d.]+")).map(Double::valueOf).toList();
    double median = times.stream().skip(1).sorted().toList().get(WARM_CYCLES / 2);
    return List.of(Figure.cost("cold JVM, ms", times.get(0)), Figure.cost("warm JVM, ms", median));
  }

  private static void cycleMillrace() throws Exception {
    try (var cluster = MillraceCluster.start(1)) {
      use(cluster.bootstrapServers());
    }
  }

  private static void cycleKafka() throws Exception {
    var nodes =
        new TestKitNodes.Builder()
            .setCombined(true)
            .setNumBrokerNodes(1)
            .setNumControllerNodes(1)
            .build();
    try (var cluster = new KafkaClusterTestKit.Builder(nodes).build()) {
      cluster.format();
      cluster.startup();
      cluster.waitForReadyBrokers();
      use(cluster.bootstrapServers());
    }
  }

  private static void use(String servers) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", servers);
    try (Admin admin = Admin.create(settings)) {
      admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
    }
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "a book")).get();
    }
  }
}
