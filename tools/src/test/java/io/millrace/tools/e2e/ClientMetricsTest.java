package io.millrace.tools.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Consumer;
import io.millrace.client.Metric;
import io.millrace.client.OffsetReset;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Queue;
import io.millrace.tools.CommandNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The metrics that need a real coordinator. */
@Timeout(120)
class ClientMetricsTest {
  @Test
  void queuesAndGroups_countTheirWork(@TempDir Path directory) throws Exception {
    try (var node = new CommandNode(directory, Map.of())) {
      try (var producer = Producer.builder().bootstrapServers(node.bootstrap()).build()) {
        producer.send(ProducerRecord.of("jobs", new byte[1])).join();
      }
      AtomicInteger intercepted = new AtomicInteger();
      var queue =
          Queue.builder("jobs")
              .bootstrapServers(node.bootstrap())
              .interceptor(
                  record -> {
                    intercepted.incrementAndGet();
                    return record;
                  })
              .build();
      var consumer =
          Consumer.builder()
              .bootstrapServers(node.bootstrap())
              .groupId("audit")
              .offsetReset(OffsetReset.EARLIEST)
              .build();

      queue.receive(
          job -> {
            if (job.deliveryCount() == 1) {
              throw new IOException("the first attempt fails");
            }
            queue.stop();
          });
      try (consumer) {
        consumer.subscribe(List.of("jobs"));
        consumer.poll(Duration.ofMinutes(1));
      }

      assertThat(intercepted).hasValue(2);
      assertThat(queue.metrics().value(Metric.RECORDS_CONSUMED)).isEqualTo(2);
      assertThat(queue.metrics().value(Metric.HANDLER_LATENCY)).isEqualTo(2);
      assertThat(queue.metrics().value(Metric.HANDLER_ERRORS)).isEqualTo(1);
      assertThat(queue.metrics().value(Metric.FETCH_LATENCY)).isPositive();
      assertThat(consumer.metrics().value(Metric.COMMIT_LATENCY)).isPositive();
    }
  }
}
