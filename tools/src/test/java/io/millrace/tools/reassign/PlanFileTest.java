package io.millrace.tools.reassign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.TopicPartition;
import io.millrace.tools.output.Json;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlanFileTest {

  @Test
  void plan_isReadAsItWasWritten() {
    Map<TopicPartition, List<Integer>> targets =
        Map.of(
            new TopicPartition("orders", 1), List.of(3, 1), new TopicPartition("a", 0), List.of(2));
    String text = Json.line(PlanFile.json(targets));

    assertThat(text)
        .isEqualTo(
            "{\"version\":1,\"partitions\":[{\"topic\":\"a\",\"partition\":0,\"replicas\":[2]},"
                + "{\"topic\":\"orders\",\"partition\":1,\"replicas\":[3,1]}]}");
    assertThat(read(text)).isEqualTo(targets);
  }

  @Test
  void planOfABalancedCluster_isRead() {
    assertThat(read(Json.line(PlanFile.json(Map.of())))).isEmpty();
  }

  @Test
  void fileOfKafkasTool_isRead() {
    assertThat(
            read(
                "{\"version\":1,\"partitions\":[{\"topic\":\"t\",\"partition\":0,\"replicas\":[1,2],"
                    + "\"log_dirs\":[\"any\",\"any\"]}]}"))
        .containsOnlyKeys(new TopicPartition("t", 0));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nonsense | not a reassignment plan",
        "[] | expected an object",
        "{'version':2} | the version is 2, expected 1",
        "{'version':1} | has no partitions",
        "{'partitions':['t-0']} | expected objects",
        "{'partitions':[{'topic':'t','partition':0}]} | needs 'topic', 'partition' and 'replicas'",
        "{'partitions':[{'topic':'t','partition':0,'replicas':['1']}]} | expected broker ids",
        "{'partitions':[{'topic':'t','partition':0,'replicas':[1],'log_dirs':['/d']}]} | only 'any'",
      })
  void invalidFile_isRefusedWithTheReason(String text, String message) {
    assertThatThrownBy(() -> read(text.replace('\'', '"'))).hasMessageContaining(message);
  }

  private static Map<TopicPartition, List<Integer>> read(String text) {
    return PlanFile.read(new StringReader(text), "plan.json");
  }
}
