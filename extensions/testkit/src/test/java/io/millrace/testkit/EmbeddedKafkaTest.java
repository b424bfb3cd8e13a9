package io.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.network.FreePorts;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

@EmbeddedKafka(topics = "orders", bootstrapServersProperty = "shop.brokers")
final class EmbeddedKafkaTest {

  @EmbeddedKafka(brokerProperties = {"listeners=PLAINTEXT://localhost:${port}", "port=${port}"})
  private static final class FixedPort {}

  @EmbeddedKafka(count = 2, ports = 9092)
  private static final class TooFewPorts {}

  @Test
  void withoutSpringContext_theBrokerIsAParameter(EmbeddedKafkaBroker broker) {
    assertThat(System.getProperty("shop.brokers")).isEqualTo(broker.getBrokersAsString());
    assertThatThrownBy(() -> broker.addTopics("orders")).hasMessageContaining("TopicExists");
  }

  @Test
  void listener_choosesThePort() {
    int port = FreePorts.find(1).get(0);

    try (MillraceCluster cluster = start(FixedPort.class, port)) {
      assertThat(cluster.bootstrapServers()).isEqualTo("localhost:" + port);
    }
  }

  @Test
  void everyNode_needsAPort() {
    assertThatThrownBy(() -> start(TooFewPorts.class, 0)).hasMessageContaining("2 nodes");
  }

  private static MillraceCluster start(Class<?> test, int port) {
    return SpringBrokerSettings.of(
            Objects.requireNonNull(test.getAnnotation(EmbeddedKafka.class)),
            text -> text.replace("${port}", Integer.toString(port)))
        .start();
  }
}
