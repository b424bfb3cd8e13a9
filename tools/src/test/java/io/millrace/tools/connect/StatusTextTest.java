package io.millrace.tools.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.api.ConnectorStatus;
import org.junit.jupiter.api.Test;

class StatusTextTest {
  private static final String TRACE =
      """
      org.apache.kafka.connect.errors.DataException: Converting byte[] failed
      \tat org.apache.kafka.connect.json.JsonConverter.toConnectData
      \tat org.apache.kafka.connect.runtime.WorkerSinkTask.convertAndTransformRecord
      """;

  @Test
  void avroThatIsReadAsJson_pointsToTheAvroOption() {
    assertThat(remedyFor("java.io.CharConversionException: Invalid UTF-32 character 0x1018280"))
        .contains("millrace connectors update copy --avro");
  }

  @Test
  void textThatIsNotJson_pointsOnlyToDeadLetters() {
    assertThat(remedyFor("com.fasterxml.jackson.core.JsonParseException: Unrecognized token"))
        .contains("millrace connectors update copy --dead-letter TOPIC")
        .doesNotContain("--avro");
  }

  private static String remedyFor(String cause) {
    return StatusText.remedy(
        new ConnectorStatus.Part("copy", 0, "FAILED", "worker", TRACE + "Caused by: " + cause));
  }
}
