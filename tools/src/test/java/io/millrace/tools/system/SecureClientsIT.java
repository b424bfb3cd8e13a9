package io.millrace.tools.system;

import static io.millrace.tools.CommandNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Admin;
import io.millrace.client.NewTopic;
import io.millrace.protocol.tls.TestAuthority;
import io.millrace.server.config.InitialUser;
import io.millrace.tools.CommandNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real clients send and read a record on a node that has only a listener with TLS and SCRAM. */
@Timeout(120)
class SecureClientsIT {
  private static final String USER = "admin";
  private static final String PASSWORD = "correct horse";

  @TempDir static Path directory;
  private static CommandNode node;
  private static Path authorityFile;
  private static Admin admin;

  @BeforeAll
  static void start() throws Exception {
    TestAuthority authority = new TestAuthority("test");
    authorityFile =
        Files.writeString(directory.resolve("ca.pem"), authority.root().certificatePem());
    Map<String, String> settings = new HashMap<>(authority.stores(authority.issue("CN=localhost")));
    settings.put("listener.security.protocol.map", "PLAINTEXT:SASL_SSL");
    settings.put("sasl.initial.users", InitialUser.withPassword(USER, PASSWORD).text());
    settings.put("super.users", "User:" + USER);
    settings.put("group.initial.rebalance.delay.ms", "0");
    node = new CommandNode(directory, settings);
    admin = Admin.builder().properties(connection()).login(USER, PASSWORD).build();
  }

  @AfterAll
  static void stop() {
    admin.close();
    node.close();
  }

  @ParameterizedTest
  @EnumSource(ForeignClient.class)
  void clientInAnotherLanguage_sendsAndReads(ForeignClient client) throws Exception {
    client.assumeInstalled();
    get(admin.createTopic(NewTopic.of(client.name(), 1, 1)));
    List<String> command = new ArrayList<>(client.loginProgram(directory));
    command.addAll(
        List.of(node.bootstrap(), authorityFile.toString(), USER, PASSWORD, client.name()));

    assertThat(KafkaTool.run(directory, command).output()).contains("read hello");
  }

  @Test
  void kafkasJavaClient_sendsAndReads() throws Exception {
    get(admin.createTopic(NewTopic.of("java", 1, 1)));
    Map<String, Object> settings = new HashMap<>(connection());
    settings.put("security.protocol", "SASL_SSL");
    settings.put("sasl.mechanism", "SCRAM-SHA-512");
    settings.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username='%s' password='%s';"
            .formatted(USER, PASSWORD));
    settings.put("group.id", "java");
    settings.put("auto.offset.reset", "earliest");

    try (var producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer =
            new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      producer.send(new ProducerRecord<>("java", "hello")).get();
      consumer.subscribe(List.of("java"));

      assertThat(consumer.poll(Duration.ofSeconds(60)))
          .map(record -> record.value())
          .containsExactly("hello");
    }
  }

  private static Map<String, String> connection() {
    return Map.of(
        "bootstrap.servers",
        node.bootstrap(),
        "ssl.truststore.type",
        "PEM",
        "ssl.truststore.location",
        authorityFile.toString());
  }
}
