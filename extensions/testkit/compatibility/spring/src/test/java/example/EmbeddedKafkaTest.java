package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import example.SpringBootKafkaTest.Billing;
import io.millrace.testkit.EmbeddedKafka;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;
import org.springframework.test.annotation.DirtiesContext;

/** A test for Spring's annotation, with only the import changed. */
@SpringBootTest(
    classes = Billing.class,
    properties = {
      "shop.topic=orders",
      "spring.kafka.consumer.auto-offset-reset=earliest",
      "logging.level.root=WARN"
    })
@DirtiesContext
@EmbeddedKafka(topics = "${shop.topic}", controlledShutdown = true)
class EmbeddedKafkaTest {
  @Autowired private EmbeddedKafkaBroker broker;
  @Autowired private KafkaTemplate<String, String> kafka;
  @Autowired private Billing billing;

  @Test
  void listener_receivesWhatTheTemplateSends() throws InterruptedException {
    kafka.send("orders", "a book");

    assertEquals("a book", billing.orders.poll(2, TimeUnit.MINUTES));
  }

  @Test
  void defaults_areSprings(@Value("${spring.embedded.kafka.brokers}") String addresses) {
    assertEquals(broker.getBrokersAsString(), addresses);
    assertEquals(2, kafka.partitionsFor("automatic").size());
  }

  @Test
  void testUtilities_workWithTheBroker() {
    broker.addTopics("invoices");
    assertEquals(Set.of("orders", "invoices"), broker.getTopics());
    assertNotNull(broker.addTopicsWithResults("invoices").get("invoices"));
    kafka.send("invoices", "old").join();

    try (var consumer = new KafkaConsumer<>(KafkaTestUtils.consumerProps("a", "false", broker))) {
      broker.consumeFromAnEmbeddedTopic(consumer, "invoices");
      assertEquals("old", KafkaTestUtils.getSingleRecord(consumer, "invoices").value());
    }
    try (var consumer = new KafkaConsumer<>(KafkaTestUtils.consumerProps("b", "false", broker))) {
      broker.consumeFromAnEmbeddedTopic(consumer, true, "invoices");
      kafka.send("invoices", "new").join();
      assertEquals("new", KafkaTestUtils.getSingleRecord(consumer, "invoices").value());
    }
  }
}
