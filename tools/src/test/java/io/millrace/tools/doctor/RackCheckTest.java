package io.millrace.tools.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.NewTopic;
import io.millrace.client.report.RackReport;
import io.millrace.client.report.RackSaving;
import io.millrace.tools.CommandNode;
import io.millrace.tools.CommandNode.Ended;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RackCheckTest {
  @TempDir Path directory;

  @Test
  void kafkasProducer_isUnknown_evenWithARack() throws Exception {
    try (var node = new CommandNode(directory, Map.of("broker.rack", "a"))) {
      CommandNode.get(node.admin().createTopic(NewTopic.of("orders", 1, 1)));
      Map<String, Object> config =
          Map.of("bootstrap.servers", node.bootstrap(), "client.rack", "a");
      try (var producer =
          new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
        producer.send(new ProducerRecord<>("orders", "x".repeat(100_000))).get();
      }

      Ended doctor = node.run("doctor");

      assertThat(doctor.code()).isZero();
      assertThat(doctor.out())
          .containsPattern(
              "ok +traffic between racks in the last minute: producers unknown \\(.*\\),"
                  + " consumers 0 B/s, queues 0 B/s, replication 0 B/s");
    }
  }

  @Test
  void clusterWithoutRacks_showsNothing() throws Exception {
    try (var node = new CommandNode(directory, Map.of())) {
      assertThat(node.run("doctor").out()).contains("partition").doesNotContain("rack");
    }
  }

  @Test
  void advice_namesTheBestSettingFirst_andIsNoWarning() {
    var report =
        new RackReport(
            List.of(new RackReport.Flow("consumers", 0, 1024, 3072)),
            List.of(
                new RackSaving("client.rack", 2048, "Set it."),
                new RackSaving("compression.type", 512, "Compress.")),
            List.of(3));

    assertThat(RackCheck.of(report))
        .contains(
            new CheckResult(
                CheckResult.Severity.OK,
                "racks",
                "traffic between racks in the last minute: consumers at least 1.0 KiB/s"
                    + " (and 3.0 KiB/s with no known rack); unknown for broker 3",
                "client.rack could save most, about 2.0 KiB/s. Set it."
                    + " Also consider compression.type."));
  }
}
