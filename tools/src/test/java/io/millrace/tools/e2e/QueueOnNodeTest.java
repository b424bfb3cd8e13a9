package io.millrace.tools.e2e;

import static io.millrace.tools.CommandNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Deserializer;
import io.millrace.client.Deserializers;
import io.millrace.client.GroupMember;
import io.millrace.client.NewTopic;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.OutageException;
import io.millrace.client.Outcome;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Queue;
import io.millrace.client.QueueBuilder;
import io.millrace.client.Serializers;
import io.millrace.client.TopicPartition;
import io.millrace.tools.CommandNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@link Queue}, and the commands that send and receive, against a single real node. */
@Timeout(120)
class QueueOnNodeTest {

  @TempDir static Path directory;
  private static CommandNode node;

  private final PrintStream console = System.out;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @BeforeAll
  static void startNode() throws Exception {
    node = new CommandNode(directory, Map.of("share.coordinator.state.topic.num.partitions", "1"));
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @BeforeEach
  void captureOutput() {
    System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void restoreOutput() {
    System.setOut(console);
  }

  @Test
  void workerInTheTutorial_getsEarlierMessagesAndStopsAtAnInterrupt() throws Exception {
    String source = Files.readString(Path.of("src/test/java/io/millrace/tools/e2e/Worker.java"));
    assertThat(Files.readString(Path.of("..", "docs", "tutorial.md")))
        .contains(source.substring(source.indexOf("import ")));
    get(node.admin().createTopic(NewTopic.of("jobs", 3, 1)));
    try (var producer =
        Producer.builder(Serializers.string(), Serializers.string())
            .bootstrapServers(node.bootstrap())
            .build()) {
      producer.send(ProducerRecord.of("jobs", "photo"));
    }

    Thread worker = new Thread(() -> Worker.main(new String[] {node.bootstrap()}));
    worker.start();
    while (!printed().contains("working on photo")) {
      assertThat(worker.isAlive()).isTrue();
      worker.join(20);
    }
    worker.interrupt();
    worker.join();
  }

  @Test
  void receiver_tellsItsRackToTheGroup() {
    run("queue send racked job");
    List<GroupMember> members = new CopyOnWriteArrayList<>();
    Queue<String, String> queue =
        builder("racked").properties(Map.of("client.rack", "east")).build();

    queue.receive(message -> {
      members.addAll(get(node.admin().describeGroup("racked")).members());
      queue.stop();
    });

    assertThat(members).extracting(GroupMember::rack).containsExactly("east");
  }

  @Test
  void onlyReleasedMessages_areRedelivered() {
    run("queue send outcomes ACCEPT REJECT RELEASE throws last");
    List<String> seen = new CopyOnWriteArrayList<>();
    Queue<String, String> queue = builder("outcomes").build();

    queue.receiveWithOutcome(message -> {
      seen.add(message.value() + " " + message.deliveryCount());
      if (seen.size() == 7) {
        queue.stop();
      }
      return message.deliveryCount() > 1 || "last".equals(message.value())
          ? Outcome.ACCEPT
          : Outcome.valueOf(String.valueOf(message.value()));
    });

    assertThat(seen)
        .containsExactlyInAnyOrder(
            "ACCEPT 1", "REJECT 1", "RELEASE 1", "RELEASE 2", "throws 1", "throws 2", "last 1");
  }

  @Test
  void outageOfADeserializerOrAHandler_usesUpNoDelivery() {
    run("queue send outages order");
    AtomicInteger reads = new AtomicInteger();
    Deserializer<String> values =
        (topic, data) -> {
          if (reads.incrementAndGet() == 1) {
            throw new UncheckedIOException(new ConnectException("the registry is down"));
          }
          return new String(data, StandardCharsets.UTF_8);
        };
    List<String> seen = new CopyOnWriteArrayList<>();
    Queue<String, String> queue =
        Queue.builder("outages", Deserializers.string(), values)
            .bootstrapServers(node.bootstrap())
            .build();

    queue.receive(message -> {
      seen.add(message.value() + " " + message.deliveryCount());
      if (seen.size() == 1) {
        throw new OutageException("the database is down", null);
      }
      queue.stop();
    });

    assertThat(seen).containsExactly("order 1", "order 1");
  }

  @Test
  void handlers_runConcurrentlyAndStopReturnsUnseenMessages() {
    run("queue send parallel a b c d");
    Queue<String, String> queue = builder("parallel").concurrency(3).prefetch(5).build();
    CyclicBarrier together = new CyclicBarrier(3, queue::stop);

    queue.receive(message -> together.await(60, TimeUnit.SECONDS));
    run("queue receive parallel -n 1 --json");

    assertThat(printed()).contains("\"value\":\"d\"", "\"deliveryCount\":1");
  }

  @Test
  void messagesBehindASlowOne_goToAnotherReceiver_withoutUsingAnAttempt() {
    int count = 300;
    run("queue create mixed --partitions 1");
    run("queue send mixed " + "job ".repeat(count).strip());
    Queue<String, String> first = builder("mixed").build();
    Queue<String, String> second = builder("mixed").build();
    List<Integer> attempts = new CopyOnWriteArrayList<>();

    first.receive(message -> {
      attempts.add(message.deliveryCount());
      if (attempts.size() == 100) {
        second.receive(other -> {
          attempts.add(other.deliveryCount());
          if (attempts.size() == count) {
            second.stop();
          }
        });
        first.stop();
      }
    });

    assertThat(attempts).hasSize(count).containsOnly(1);
  }

  @Test
  void sendThenReceive_obeysDelaysAndPrioritiesWithoutSetup() {
    run("queue send ranked tomorrow --delay 1d --priority 9");
    run("queue send ranked overdue --deliver-at 2020-01-01 --priority 0");
    run("queue send ranked usual");
    run("queue send ranked urgent --priority 8");

    run("queue receive ranked -n 3");
    run("queue receive ranked --idle-timeout-ms 300");

    assertThat(printed()).isEqualTo("urgent\nusual\noverdue\n");
  }

  @Test
  void messageAtTheSizeLimit_getsItsDeadLetter_andLeavesNoMemoryReserved() {
    get(
        node.admin()
            .createTopic(
                NewTopic.of("large", 1, 1).withConfigs(Map.of("max.message.bytes", "500100"))));
    run("queue create large --dead-letters");
    run("configs alter --topic dlq.large max.message.bytes=100");
    String value = "x".repeat(500_000);
    run("queue send large " + value);
    Queue<String, String> queue = builder("large").build();

    queue.receiveWithOutcome(message -> {
      queue.stop();
      return Outcome.REJECT;
    });

    run("queue receive dlq.large -n 1");
    assertThat(printed()).endsWith(value + "\n");
    assertThat(node.run("queue send dlq.large " + value).code()).as("a client's write").isNotZero();
    while (get(node.admin().describeMemory(List.of(1)).values().iterator().next()).stream()
        .anyMatch(use -> use.budget().equals("reads") && use.usedBytes() > 0)) {
      Thread.onSpinWait(); // until the class's timeout
    }
  }

  @Test
  void keylessMessage_getsItsDeadLetter_inACompactedTopicWithSmallSegments() {
    run("queue create keyless --dead-letters");
    run("configs alter --topic dlq.keyless cleanup.policy=compact internal.segment.bytes=1024");
    String value = "x".repeat(5_000);
    run("queue send keyless " + value);
    Queue<String, String> queue = builder("keyless").build();

    queue.receiveWithOutcome(message -> {
      queue.stop();
      return Outcome.REJECT;
    });

    run("queue receive dlq.keyless -n 1");
    assertThat(printed()).endsWith(value + "\n");
  }

  @Test
  void delayThatTheTopicWouldIgnore_isRefused() {
    get(node.admin().createTopic(NewTopic.of("plain")));

    CommandNode.Ended ended = node.run("queue send plain later --delay 1h");

    assertThat(ended.code()).isNotZero();
    assertThat(ended.err()).contains("configs alter --topic plain share.headers.enable=true");
  }

  @Test
  void delete_removesTheTopicOnlyWithItsLastQueue() {
    run("queue create doomed --dead-letters");
    run("queue send doomed a");
    run("queue create doomed --group audit");

    assertThat(node.run("queue delete doomed").err()).contains("'audit' also has a queue");
    assertThat(node.run("queue delete doomed --group audit").err()).contains("--keep-topic");
    run("queue delete doomed --group audit --keep-topic");
    get(
        node.admin()
            .alterGroupOffsets(
                "tail", Map.of(new TopicPartition("doomed", 0), new OffsetAndMetadata(0)))
            .values()
            .iterator()
            .next());
    assertThat(node.run("queue delete doomed").err()).contains("consumer group 'tail'");
    get(node.admin().deleteGroups(List.of("tail")).values().iterator().next());
    run("queue delete doomed");

    assertThat(node.run("topics describe doomed").code()).isNotZero();
    assertThat(get(node.admin().shareGroupOffsets("doomed"))).isEmpty();
    run("topics describe dlq.doomed");
  }

  private static QueueBuilder<String, String> builder(String topic) {
    return Queue.builder(topic, Deserializers.string(), Deserializers.string())
        .bootstrapServers(node.bootstrap());
  }

  private static void run(String command) {
    CommandNode.Ended ended = node.run(command);
    assertThat(ended.code()).as(ended.err()).isZero();
  }

  private String printed() {
    return output.toString(StandardCharsets.UTF_8);
  }
}
