package io.millrace.tools.queue;

import io.millrace.client.Admin;
import io.millrace.client.MillraceException;
import io.millrace.client.Outcome;
import io.millrace.client.Queue;
import io.millrace.client.QueueBuilder;
import io.millrace.client.QueueConfig;
import io.millrace.client.QueueMessage;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NameKind;
import io.millrace.tools.cli.StopSignal;
import io.millrace.tools.cli.TopicArgument;
import io.millrace.tools.output.Json;
import io.millrace.tools.records.LineFormat;
import io.millrace.tools.records.RecordText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace queue receive}: prints messages and acknowledges them. */
@Command(
    name = "receive",
    description =
        "Prints the messages of a queue and accepts them. By default, waits for more until Ctrl-C.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace queue receive jobs",
      "  millrace queue receive jobs --group audit --json --idle-timeout-ms 1m",
      "  millrace queue receive jobs --max-messages 1 --outcome reject",
      "",
      "A message is acknowledged after it is printed. To look at messages without taking them: millrace queue peek jobs"
    })
final class QueueReceiveCommand implements Callable<Integer> {

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private TopicArgument topicArgument;
  @Mixin private LineFormat format;

  @Option(
      names = {"-g", "--group"},
      paramLabel = "GROUP",
      description = "Share group. Default: the topic's name.")
  private @Nullable String group;

  @Option(
      names = {"-n", "--max-messages"},
      paramLabel = "N",
      description = "Exit after N messages.")
  private long maxMessages = Long.MAX_VALUE;

  @Option(
      names = "--idle-timeout-ms",
      paramLabel = "MS",
      description = "Exit if no message arrives for this time. Default: never.")
  private long idleTimeoutMs = Long.MAX_VALUE;

  @Option(
      names = "--outcome",
      paramLabel = "OUTCOME",
      description = "What to do with each message: accept, release or reject. Default: accept.")
  private Outcome outcome = Outcome.ACCEPT;

  @Option(
      names = "--prefetch",
      paramLabel = "N",
      description =
          "Messages to fetch ahead, which other receivers cannot get; 0 for none. The default, -1,"
              + " fetches up to 500 while the output keeps up, and gives them back when it stalls.")
  private int prefetch = QueueConfig.AUTOMATIC_PREFETCH;

  private final AtomicLong printed = new AtomicLong();
  private volatile long lastMessageNanos;

  /** A slow reader of the output does not make the queue idle. */
  private volatile boolean printing;

  @Override
  public Integer call() {
    String topic = topicArgument.name();
    format.prepare(console.json());
    format.warnings(console.json()).forEach(console::warn);
    requirePositive("--max-messages", maxMessages);
    requirePositive("--idle-timeout-ms", idleTimeoutMs);
    QueueBuilder<byte[], byte[]> builder =
        Queue.builder(topic).properties(cluster.properties()).prefetch(prefetch);
    if (group != null) {
      builder.groupId(group);
    }
    Queue<byte[], byte[]> queue = builder.build();
    cluster.check(builder, Map.of());
    announce(topic);
    StopSignal signal = StopSignal.install(queue::stop, STOP_TIMEOUT);
    lastMessageNanos = System.nanoTime();
    stopWhenIdle(queue);
    try {
      queue.receiveWithOutcome(message -> print(queue, message));
    } catch (MillraceException e) {
      throw cluster.failure(e);
    } finally {
      signal.done();
    }
    if (System.out.checkError()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "cannot write to standard output",
          "The last message was released. To take only some messages, use --max-messages.");
    }
    return ExitCode.OK;
  }

  private void announce(String topic) {
    try (Admin admin = cluster.admin()) {
      cluster.await(admin.describeTopic(topic));
      console.hint("Waiting for messages. Press Ctrl-C to stop.");
    } catch (MillraceException e) {
      if (e.error() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        throw e;
      }
      console
          .err()
          .println(
              "Topic "
                  + topic
                  + " does not exist yet. "
                  + NameKind.TOPIC.guess(cluster, topic)
                  + "Waiting for its first message.");
    }
  }

  private Outcome print(Queue<byte[], byte[]> queue, QueueMessage<byte[], byte[]> message)
      throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    if (console.json()) {
      Map<String, Object> json = new LinkedHashMap<>(RecordText.toJson(message.record()));
      json.put("deliveryCount", message.deliveryCount());
      Json.writeLine(
          json,
          piece -> {
            if (line.size() > 0) { // only a huge line has several pieces
              printing = true;
              line.writeTo(System.out);
              line.reset();
            }
            line.write(piece.getBytes(StandardCharsets.UTF_8));
          });
      line.write('\n');
    } else {
      format.write(message.record(), line);
    }
    printing = true;
    line.writeTo(System.out);
    boolean failed = System.out.checkError(); // also flushes
    lastMessageNanos = System.nanoTime();
    printing = false;
    if (failed || printed.incrementAndGet() == maxMessages) {
      queue.stop();
    }
    return failed ? Outcome.RELEASE : outcome;
  }

  private void stopWhenIdle(Queue<?, ?> queue) {
    long idleNanos = printing ? 0 : System.nanoTime() - lastMessageNanos;
    long leftMs = idleTimeoutMs - TimeUnit.NANOSECONDS.toMillis(idleNanos);
    if (leftMs <= 0) {
      queue.stop();
    } else if (idleTimeoutMs != Long.MAX_VALUE) {
      CompletableFuture.delayedExecutor(leftMs, TimeUnit.MILLISECONDS)
          .execute(() -> stopWhenIdle(queue));
    }
  }

  private static void requirePositive(String flag, long value) {
    if (value < 1) {
      throw new CommandFailure(
          ExitCode.USAGE, flag + " is " + value + ", expected 1 or more", null);
    }
  }
}
