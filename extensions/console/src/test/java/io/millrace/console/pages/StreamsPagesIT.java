package io.millrace.console.pages;

import static io.millrace.console.HttpNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.ProducerRecord;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pages and the API for Kafka Streams applications and connectors. */
@Tag("thorough")
@Tag("browser")
class StreamsPagesIT extends SamplePages {
  @BeforeAll
  void createOrders() {
    cluster.createTopic("orders", 2, 20);
  }

  @Test
  void application_isShownWithItsTopologyAndTasks() {
    cluster.createTopic("refunds", 2, 0);
    cluster.createTopic("totals", 2, 0);
    open("/streams").see("No applications yet");
    Properties settings = new Properties();
    settings.put("application.id", "billing");
    settings.put("bootstrap.servers", cluster.nodes().address(1));
    settings.put("group.protocol", "streams");
    settings.put("commit.interval.ms", 100);
    settings.put("state.dir", directory.resolve("state").toString());
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    settings.put(
        "dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);

    try (KafkaStreams streams = new KafkaStreams(billing(), settings)) {
      streams.start();
      eventually(
          () ->
              assertThat(cluster.api().get("/streams").at("/items/0/tasks").asInt()).isEqualTo(4));
      browser.reload().see("billing Running Streams 1 4 0").checkLayout("streams");
      browser
          .click("billing")
          .see("Subtopology 1", "paid", "store: sums", "totals Output 2")
          .checkLayout("streams-topology");
      assertThat(browser.count(".topology a[href='#/topics/billing-customer-repartition']"))
          .isEqualTo(2);
      assertThat(browser.count(".topology rect"))
          .isEqualTo(
              cluster.api().get("/streams/billing/topology").findValues("successors").size());
      browser.click("Tasks").see("1_1", "orders, refunds").checkLayout("streams-tasks");
      assertThat(cluster.api().get("/streams/billing").findValuesAsText("role"))
          .containsExactly("input", "input", "repartition", "changelog", "output");
    }
    browser.reload().see("Stopped", "No instances");
    cluster.api().call(404, "GET", "/streams/none", "");
  }

  private static Topology billing() {
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("orders")
        .filter((key, order) -> true, Named.as("paid"))
        .merge(builder.stream("refunds"))
        .groupBy((key, order) -> order, Grouped.as("customer"))
        .count(Materialized.as("sums"))
        .toStream()
        .to("totals");
    return builder.build();
  }

  @Test
  void connector_showsTheRootCauseOfAFailedTask_andNoPassword() {
    open("/connectors").see("No connectors yet");
    List.of("status", "configs", "offsets")
        .forEach(name -> cluster.createTopic("etl-" + name, 2, 2));
    write(
        "configs",
        "connector-shop-1",
        "{'properties':{'database.password':'s3cret','note':'<b>bold</b>'}}");
    write(
        "status",
        "status-connector-shop-1",
        "{'state':'RUNNING','trace':null,'worker_id':'w1:8083'}");
    write("status", "status-topic-orders:connector-shop-1", "{'topic':{}}");
    write(
        "status", "status-task-shop-1-0", "{'state':'RUNNING','trace':null,'worker_id':'w1:8083'}");
    assertThat(cluster.api().get("/connectors").at("/items/0/state").asText())
        .isEqualTo("no_worker");

    var worker = cluster.join("etl", "orders", "worker");
    try (worker) {
      write(
          "status",
          "status-task-shop-1-1",
          "{'state':'FAILED','worker_id':'w1:8083','trace':'a.Outer: stopped\\nCaused by: a.SQLException: no table orders'}");
      browser
          .reload()
          .see("shop-1 Failed 1 of 2 etl SQLException: no table orders")
          .checkLayout("connectors");
      browser
          .click("shop-1")
          .see("0 Running w1:8083", "<b>bold</b>", "[hidden]")
          .checkLayout("connector");
      assertThat(cluster.api().get("/connectors/etl/shop-1/config").toString())
          .doesNotContain("s3cret");
      assertThat(cluster.api().get("/connectors/etl/shop-1").at("/topics/0").asText())
          .isEqualTo("orders");
    }

    open("/connectors");
    cluster.send(ProducerRecord.of("etl-status", "status-connector-shop-1", null));
    cluster.api().call(404, "GET", "/connectors/etl/shop-1", "");
  }

  private void write(String topic, String key, String json) {
    cluster.send(ProducerRecord.of("etl-" + topic, key, json.replace('\'', '"')));
  }
}
