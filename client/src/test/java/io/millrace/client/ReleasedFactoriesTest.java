package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.consumer.PrefetchingConsumer;
import io.millrace.client.producer.BatchingProducer;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Programs written against 1.0.0 can start a client without its builder. */
@Timeout(60)
class ReleasedFactoriesTest {
  @Test
  void start_takesSerializersAndDeserializers() throws IOException {
    try (FakeCluster cluster = new FakeCluster(1);
        var producer =
            BatchingProducer.start(
                Producer.builder().bootstrapServers(cluster.bootstrap()).config(),
                Serializers.string(),
                Serializers.string());
        var consumer =
            PrefetchingConsumer.start(
                Consumer.builder().bootstrapServers(cluster.bootstrap()).config(),
                Deserializers.string(),
                Deserializers.string())) {
      assertThat(producer.send(ProducerRecord.of(FakeCluster.TOPIC, "a")).join().offset()).isZero();
      assertThat(consumer.describeTopic(FakeCluster.TOPIC).join().name())
          .isEqualTo(FakeCluster.TOPIC);
    }
  }
}
