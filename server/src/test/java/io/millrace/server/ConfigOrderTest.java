package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import io.millrace.server.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One connection writes ascending numbers to several topics in turn, without waiting for answers.
 */
class ConfigOrderTest {
  private static final String CONFIG = "delete.retention.ms";
  private static final int TOPICS = 5;
  private static final int WRITES_AHEAD = 50;

  @TempDir Path directory;
  private EmbeddedCluster cluster;

  @BeforeEach
  void start() {
    cluster = EmbeddedCluster.start(EmbeddedCluster.plan(directory, 3));
  }

  @AfterEach
  void stopAll() {
    cluster.close();
  }

  @Test
  void changes_takeEffectInOrder_whileTheControllerIsReplaced() throws Exception {
    int controller;
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1)))) {
      admin
          .createTopics(
              IntStream.range(0, TOPICS)
                  .mapToObj(i -> new NewTopic(topicOf(i), 1, (short) 1))
                  .toList())
          .all()
          .get();
      controller = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }
    int other = controller % 3 + 1;
    Node broker = cluster.node(other);
    long term = broker.image().term();

    try (var client = new TrialConnection(broker.port())) {
      for (int number = 0; number < WRITES_AHEAD; number++) {
        client.send(write(number), 1);
      }
      int afterElection = 0;
      int newest = 0;
      for (int number = 0; afterElection < WRITES_AHEAD; number++) {
        var answer =
            (IncrementalAlterConfigsResponse) client.receive(ApiKey.INCREMENTAL_ALTER_CONFIGS, 1);
        assertThat(answer.responses())
            .extracting(AlterConfigsResourceResponse::resourceName)
            .containsExactly(topicOf(number));
        assertThat(answer.responses().get(0).errorCode()).isZero();
        List<Integer> values = sortedValues(broker.image());
        int last = values.get(values.size() - 1);
        assertThat(last).isGreaterThanOrEqualTo(Math.max(newest, number));
        assertThat(values)
            .isEqualTo(
                IntStream.rangeClosed(Math.max(0, last - TOPICS + 1), last).boxed().toList());
        newest = last;

        client.send(write(number + WRITES_AHEAD), 1);
        if (number == TOPICS) {
          cluster.node(controller).stop();
        }
        afterElection += broker.image().term() > term ? 1 : 0;
      }
    }
  }

  private static List<Integer> sortedValues(MetadataImage image) {
    return IntStream.range(0, TOPICS)
        .boxed()
        .flatMap(
            i -> Stream.ofNullable(image.configs().get(ConfigResource.topic(topicOf(i)), CONFIG)))
        .map(Integer::valueOf)
        .sorted()
        .toList();
  }

  private static IncrementalAlterConfigsRequest write(int number) {
    var config = AlterableConfig.builder().name(CONFIG).value(Integer.toString(number)).build();
    var change =
        new AlterConfigsResource(
            (byte) ConfigResource.Type.TOPIC.code(), topicOf(number), List.of(config));
    return IncrementalAlterConfigsRequest.builder().resources(List.of(change)).build();
  }

  private static String topicOf(int number) {
    return "t" + number % TOPICS;
  }
}
