import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;

/** Sums the orders of each customer, from the changes that Debezium reads in PostgreSQL. */
public class OrderTotals {
  private static final ObjectMapper JSON = new ObjectMapper();

  public static void main(String[] args) throws InterruptedException {
    Properties config = new Properties();
    config.put("application.id", "order-totals");
    config.put("bootstrap.servers", args.length > 0 ? args[0] : "localhost:9092");
    config.put("group.protocol", "streams");
    config.put("processing.guarantee", "exactly_once_v2");
    config.put("state.dir", "target/state");
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.StringSerde.class);
    // An order waits for two commits, one before and one after it is grouped by customer.
    config.put("commit.interval.ms", System.getProperty("commit.interval.ms", "100"));
    config.put("poll.ms", 10);

    KafkaStreams streams = new KafkaStreams(topology(), config);
    CountDownLatch failed = new CountDownLatch(1);
    streams.setStateListener(
        (state, before) -> {
          System.out.println("order-totals is " + state);
          if (state == KafkaStreams.State.ERROR) {
            failed.countDown();
          }
        });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> streams.close(Duration.ofSeconds(20))));
    streams.start();
    failed.await();
    System.exit(1);
  }

  static Topology topology() {
    StreamsBuilder builder = new StreamsBuilder();
    // When an order changes, the table subtracts its old version and adds the new one.
    builder.<String, String>stream("shop.public.orders")
        .mapValues(OrderTotals::rowAfter)
        .toTable(Materialized.as("orders"))
        .groupBy(
            (id, row) -> centsByCustomer(parse(row)),
            Grouped.with("by-customer", Serdes.String(), Serdes.Long()))
        .reduce(Long::sum, (total, cents) -> total - cents, Materialized.as("totals"))
        .toStream()
        .mapValues(OrderTotals::totalRow)
        .to("totals");
    return builder.build();
  }

  /** The row after a change, or null if the order was deleted. */
  private static String rowAfter(String change) {
    JsonNode row = change == null ? JSON.nullNode() : parse(change).required("after");
    return row.isNull() ? null : row.toString();
  }

  private static KeyValue<String, Long> centsByCustomer(JsonNode order) {
    return KeyValue.pair(order.required("customer").asText(), order.required("cents").asLong());
  }

  private static String totalRow(String customer, Long cents) {
    return JSON.createObjectNode().put("customer", customer).put("cents", cents).toString();
  }

  private static JsonNode parse(String json) {
    try {
      return JSON.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
