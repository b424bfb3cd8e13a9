package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.millrace.testkit.EmbeddedMillrace;
import io.millrace.testkit.MillraceCluster;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootTest(
    properties = {"spring.kafka.consumer.auto-offset-reset=earliest", "logging.level.root=WARN"})
@EmbeddedMillrace(topics = "${shop.topic:orders}")
class SpringBootKafkaTest {

  @SpringBootApplication
  static class Billing {
    final BlockingQueue<String> orders = new LinkedBlockingQueue<>();

    @KafkaListener(topics = "orders", groupId = "billing")
    void receive(String order) {
      orders.add(order);
    }
  }

  @Autowired private KafkaTemplate<String, String> kafka;
  @Autowired private Billing billing;

  @Test
  void listener_receivesWhatTheTemplateSends() throws InterruptedException {
    kafka.send("orders", "a book");

    assertEquals("a book", billing.orders.poll(2, TimeUnit.MINUTES));
  }

  @Nested
  class Inner {
    @Test
    void parameter_isTheBean(MillraceCluster parameter, @Autowired MillraceCluster bean) {
      assertSame(bean, parameter);
    }
  }
}
