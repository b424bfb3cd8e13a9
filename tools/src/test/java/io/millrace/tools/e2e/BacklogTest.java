package io.millrace.tools.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Consumer;
import io.millrace.client.NewTopic;
import io.millrace.client.OffsetReset;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.TopicPartition;
import io.millrace.tools.CommandNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java consumer reads a backlog from a real node. */
class BacklogTest {

  private static final int RECORDS = 100;

  @Test
  @Timeout(120)
  void partitionWithRecords_doesNotWaitForTheLongPollOfAnEmptyOne(@TempDir Path directory)
      throws Exception {
    try (CommandNode node = new CommandNode(directory, Map.of());
        var producer =
            Producer.builder().bootstrapServers(node.bootstrap()).batchSize(1_000).build();
        var consumer =
            Consumer.builder()
                .bootstrapServers(node.bootstrap())
                .offsetReset(OffsetReset.EARLIEST)
                .maxPartitionFetchBytes(100)
                .fetchWait(1, Duration.ofSeconds(30))
                .build()) {
      // given batches that each fill the partition's buffer
      CommandNode.get(node.admin().createTopic(NewTopic.of("backlog", 2, 1)));
      for (int i = 0; i < RECORDS; i++) {
        producer.send(
            ProducerRecord.<byte[], byte[]>of("backlog", new byte[1_000]).withPartition(0));
      }
      producer.flush();

      consumer.assign(List.of(new TopicPartition("backlog", 0), new TopicPartition("backlog", 1)));

      for (int read = 0; read < RECORDS; ) {
        int polled = consumer.poll(Duration.ofSeconds(20)).count();
        assertThat(polled).as("after %d records", read).isPositive();
        read += polled;
      }
    }
  }

  @Test
  @Timeout(120)
  void seekResumeAndAssign_doNotWaitForARunningLongPoll(@TempDir Path directory) throws Exception {
    try (CommandNode node = new CommandNode(directory, Map.of());
        var producer = Producer.builder().bootstrapServers(node.bootstrap()).build();
        var consumer =
            Consumer.builder()
                .bootstrapServers(node.bootstrap())
                .offsetReset(OffsetReset.EARLIEST)
                .fetchWait(1, Duration.ofSeconds(30))
                .build()) {
      CommandNode.get(node.admin().createTopic(NewTopic.of("backlog", 2, 1)));
      var filled = new TopicPartition("backlog", 0);
      var empty = new TopicPartition("backlog", 1);
      producer
          .send(ProducerRecord.<byte[], byte[]>of("backlog", new byte[1]).withPartition(0))
          .join();
      consumer.assign(List.of(empty));
      assertThat(consumer.poll(Duration.ofMillis(500)).count()).isZero();

      consumer.assign(List.of(empty, filled));
      assertThat(consumer.poll(Duration.ofSeconds(15)).count()).as("assign").isOne();

      consumer.seek(filled, 0);
      assertThat(consumer.poll(Duration.ofSeconds(15)).count()).as("seek").isOne();

      consumer.pause(List.of(filled));
      consumer.seek(filled, 0);
      consumer.resume(List.of(filled));
      assertThat(consumer.poll(Duration.ofSeconds(15)).count()).as("resume").isOne();
    }
  }
}
