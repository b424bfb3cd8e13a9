package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The records of a poll. */
class ConsumerRecordsTest {

  private static ConsumerRecords<String, String> records(int count) {
    List<ConsumerRecord<String, String>> list =
        LongStream.range(0, count)
            .mapToObj(
                offset ->
                    new ConsumerRecord<>(
                        "orders", 1, offset, 0, 0, false, 1, 1, "k", "v" + offset, List.of()))
            .toList();
    return new ConsumerRecords<>(Map.of(new TopicPartition("orders", 1), list));
  }

  @Test
  void toString_showsOnlyTheFirstTenRecords() {
    assertThat(ConsumerRecords.empty()).hasToString("0 records []");
    assertThat(records(1)).asString().startsWith("1 record [").contains("orders", "value=v0");
    assertThat(records(500))
        .asString()
        .startsWith("500 records [")
        .contains("v9")
        .endsWith(", ...]");
    assertThat(records(500)).asString().doesNotContain("v10");
  }
}
