package io.millrace.tools.records;

import io.millrace.client.Admin;
import io.millrace.client.CompressionType;
import io.millrace.client.MillraceException;
import io.millrace.client.Producer;
import io.millrace.client.ProducerBuilder;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordHeader;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.TopicArgument;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The shared options and logic of the commands that send lines as records. */
public abstract class SendCommand implements Callable<Integer> {

  private static final int FAILURES_SHOWN = 5;

  /** One character per byte, so that input is sent unchanged even if it is not UTF-8. */
  private static final Charset RAW = StandardCharsets.ISO_8859_1;

  @Mixin protected ClusterOptions cluster;
  @Mixin protected Console console;
  @Mixin private TopicArgument topicArgument;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "Partition for all records. Default: chosen by the key.")
  private @Nullable Integer partition;

  @Option(
      names = {"-k", "--key"},
      paramLabel = "KEY",
      description = "Key for all records. Default: no key.")
  private @Nullable String key;

  @Option(
      names = {"-K", "--key-separator"},
      paramLabel = "TEXT",
      description = "Text between key and value in a line. Default: the whole line is the value.")
  private @Nullable String keySeparator;

  @Option(
      names = "--null-marker",
      paramLabel = "TEXT",
      description = "Send keys and values that equal TEXT as null.")
  private @Nullable String nullMarker;

  @Option(
      names = {"-H", "--header"},
      paramLabel = "KEY=VALUE",
      description = "Header for all records. Can be repeated.")
  private Map<String, String> headers = new LinkedHashMap<>();

  @Option(
      names = "--acks",
      paramLabel = "0|1|all",
      description =
          "Acknowledgements to wait for: none, the leader, or all in-sync replicas. Default: all.")
  private @Nullable String acks;

  @Option(
      names = {"-z", "--compression-type"},
      paramLabel = "CODEC",
      description = "none, gzip, snappy, lz4 or zstd. Default: none.")
  private @Nullable String compression;

  @Option(
      names = "--producer-property",
      paramLabel = "KEY=VALUE",
      description = "Producer setting, such as linger.ms=20. Can be repeated.")
  private Map<String, String> producerProperties = new LinkedHashMap<>();

  @Option(
      names = {"--property", "--reader-property"},
      paramLabel = "KEY=VALUE",
      description =
          "The same settings as in Kafka's console producer, such as parse.key=true. Can be repeated.")
  private Map<String, String> kafkaProperties = new LinkedHashMap<>();

  /** Ends the input. The records before the line are sent. */
  private static final class InvalidLineException extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;

    InvalidLineException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  private String topic = "";
  private volatile boolean interrupted;

  /** Whether the topic did not exist when the command started. Cleared when this was reported. */
  private final AtomicBoolean isNewTopic = new AtomicBoolean();

  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicReference<@Nullable RuntimeException> firstFailure = new AtomicReference<>();

  /** Checks the command's own arguments, before anything connects. */
  protected abstract void checkArguments(String topic);

  /** Called before the first record is sent. */
  protected void prepareTopic(Admin admin, String topic, boolean exists) {}

  /** Lines from the command line, which replace standard input. */
  protected List<String> givenLines() {
    return List.of();
  }

  /** The record to send in place of the one that a line describes. */
  protected ProducerRecord<byte[], byte[]> adjust(ProducerRecord<byte[], byte[]> record) {
    return record;
  }

  @Override
  public Integer call() {
    topic = topicArgument.name();
    checkArguments(topic);
    applyKafkaProperties();
    if (key != null && (keySeparator != null || console.json())) {
      throw new CommandFailure(
          ExitCode.USAGE, "--key cannot be combined with --key-separator or --json", null);
    }
    if (partition != null && partition < 0) {
      throw new CommandFailure(
          ExitCode.USAGE, "--partition is " + partition + ", expected 0 or more", null);
    }
    List<RecordHeader> fixedHeaders = new ArrayList<>();
    headers.forEach((key, value) -> fixedHeaders.add(RecordHeader.of(key, value)));
    var properties = cluster.properties();
    int patienceMs = Integer.parseInt(properties.getProperty("default.api.timeout.ms"));
    properties.setProperty("delivery.timeout.ms", Integer.toString(patienceMs));
    properties.setProperty("request.timeout.ms", Integer.toString(Math.max(1, patienceMs / 2)));
    producerProperties.forEach(properties::setProperty);
    if (acks != null) {
      properties.setProperty("acks", acksCode(acks));
    }
    ProducerBuilder<byte[], byte[]> builder = Producer.builder().properties(properties);
    if (compression != null) {
      builder.compression(CompressionType.parse(compression));
    }
    cluster.check(builder, producerProperties);
    checkTopic();
    boolean isTransactional = builder.config().transactionalId() != null;
    try (Producer<byte[], byte[]> producer = builder.build()) {
      if (isTransactional) {
        producer.transaction(transaction -> sendLines(producer, fixedHeaders));
      } else {
        Thread flushOnSignal = new Thread(() -> interrupt(producer), "millrace-stop");
        Runtime.getRuntime().addShutdownHook(flushOnSignal);
        try {
          sendLines(producer, fixedHeaders);
          producer.flush();
        } finally {
          removeUnlessRunning(flushOnSignal);
        }
      }
    } catch (InvalidLineException e) { // the producer is closed, so the count is final
      throw new CommandFailure(
          ExitCode.FAILED,
          String.valueOf(e.getMessage()),
          isTransactional
              ? "The transaction was aborted."
              : sent
                  + (sent.get() == 1 ? " record was" : " records were")
                  + " acknowledged before this line.");
    }
    RuntimeException failure = firstFailure.get();
    if (failure != null) {
      throw new CommandFailure(
          failure instanceof CommandFailure known ? known.exitCode() : ExitCode.FAILED,
          failed + " of " + (sent.get() + failed.get()) + " records were not acknowledged",
          null);
    }
    if (console.json()) {
      console.printJson(Map.of("acknowledged", sent.get()));
    } else {
      console.err().println(sent + (sent.get() == 1 ? " record" : " records") + " acknowledged");
    }
    return ExitCode.OK;
  }

  /** After Ctrl-C or SIGTERM: delivers the records that were sent, and says how far it got. */
  private void interrupt(Producer<byte[], byte[]> producer) {
    interrupted = true;
    producer.flush();
    console
        .err()
        .println("Interrupted after " + sent + " acknowledged and " + failed + " failed records.");
  }

  private static void removeUnlessRunning(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException stopping) {
      // The shutdown hook reports the result, then the process exits.
      while (true) {
        LockSupport.park();
      }
    }
  }

  private void applyKafkaProperties() {
    boolean parsesKey = Boolean.parseBoolean(kafkaProperties.get("parse.key"));
    kafkaProperties.forEach(
        (name, value) -> {
          switch (name) {
            case "parse.key", "key.separator" -> {}
            case "null.marker" -> nullMarker = value;
            default ->
                throw new CommandFailure(
                    ExitCode.USAGE,
                    "unknown property '" + name + "'",
                    "Known: parse.key, key.separator, null.marker");
          }
        });
    if (parsesKey) {
      keySeparator = kafkaProperties.getOrDefault("key.separator", "\t");
    }
  }

  /** Finds out whether the topic exists, and whether it has the partition that is asked for. */
  private void checkTopic() {
    try (Admin admin = cluster.admin()) {
      int count = partitionCount(admin);
      isNewTopic.set(count == 0);
      prepareTopic(admin, topic, count > 0);
      if (partition == null || count == 0) {
        return;
      }
      if (partition >= count) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "topic "
                + topic
                + " has no partition "
                + partition
                + "; it has partitions 0 to "
                + (count - 1),
            null);
      }
    }
  }

  /** The topic's number of partitions; 0 if it does not exist. */
  private int partitionCount(Admin admin) {
    try {
      return cluster.await(admin.describeTopics(List.of(topic)).get(topic)).partitions().size();
    } catch (MillraceException e) {
      if (e.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        return 0; // the first record creates it
      }
      throw e;
    }
  }

  private static String acksCode(String text) {
    return switch (text) {
      case "0" -> "0";
      case "1" -> "1";
      case "all", "-1" -> "all";
      default ->
          throw new CommandFailure(
              ExitCode.USAGE, "--acks is '" + text + "', expected 0, 1 or all", null);
    };
  }

  private void sendLines(Producer<byte[], byte[]> producer, List<RecordHeader> fixedHeaders) {
    if (givenLines().isEmpty()) {
      sendStandardInput(producer, fixedHeaders);
    }
    long number = 0;
    for (String line : givenLines()) {
      sendLine(producer, ++number, console.json() ? line : raw(line), fixedHeaders);
    }
  }

  private void sendStandardInput(
      Producer<byte[], byte[]> producer, List<RecordHeader> fixedHeaders) {
    boolean interactive = Console.isInteractive() && !console.json();
    console.hint("Type one record per line. Ctrl-D ends the input.");
    long number = 0;
    try {
      BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(System.in, console.json() ? StandardCharsets.UTF_8 : RAW));
      String line;
      while (true) {
        if (interactive) {
          console.err().print("> ");
          console.err().flush();
        }
        line = lines.readLine();
        if (line == null || interrupted) {
          return;
        }
        sendLine(producer, ++number, line, fixedHeaders);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read standard input after line " + number, e);
    }
  }

  private void sendLine(
      Producer<byte[], byte[]> producer,
      long number,
      String line,
      List<RecordHeader> fixedHeaders) {
    ProducerRecord<byte[], byte[]> record;
    try {
      record = record(line, fixedHeaders);
    } catch (IllegalArgumentException e) {
      throw new InvalidLineException("line " + number + ": " + e.getMessage(), e);
    }
    producer.send(adjust(record)).whenComplete((metadata, thrown) -> count(thrown));
  }

  private void count(@Nullable Throwable thrown) {
    if (thrown == null) {
      sent.incrementAndGet();
      if (isNewTopic.compareAndSet(true, false)) {
        console.err().println("Created topic " + topic + ", because it did not exist.");
      }
      return;
    }
    // A broker answered at the start, so only the partition's leader can be the reason.
    RuntimeException failure =
        thrown instanceof MillraceException late && late.error() == ErrorCode.REQUEST_TIMED_OUT
            ? late
            : cluster.failure(thrown);
    firstFailure.compareAndSet(null, failure);
    if (failed.incrementAndGet() <= FAILURES_SHOWN) {
      console.err().println("millrace: " + failure.getMessage());
    }
  }

  /**
   * The record in a line.
   *
   * @throws IllegalArgumentException with the reason, if the line is invalid
   */
  private ProducerRecord<byte[], byte[]> record(String line, List<RecordHeader> fixedHeaders) {
    if (console.json()) {
      ProducerRecord<byte[], byte[]> parsed = RecordText.parse(topic, line);
      List<RecordHeader> all = new ArrayList<>(parsed.headers());
      all.addAll(fixedHeaders);
      Integer target = partition != null ? partition : parsed.partition();
      return new ProducerRecord<>(
          topic, target, parsed.timestamp(), parsed.key(), parsed.value(), all);
    }
    String recordKey = key == null ? null : raw(key);
    String value = line;
    if (keySeparator != null) {
      String separator = raw(keySeparator);
      int at = line.indexOf(separator);
      if (at < 0) {
        throw new IllegalArgumentException(
            "no key separator '" + keySeparator + "' in '" + abbreviated(line) + "'");
      }
      recordKey = line.substring(0, at);
      value = line.substring(at + separator.length());
    }
    return new ProducerRecord<>(
        topic, partition, null, bytes(recordKey), bytes(value), fixedHeaders);
  }

  private byte @Nullable [] bytes(@Nullable String text) {
    return text == null || (nullMarker != null && text.equals(raw(nullMarker)))
        ? null
        : text.getBytes(RAW);
  }

  private static String raw(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), RAW);
  }

  private static String abbreviated(String line) {
    return line.length() <= 60 ? line : line.substring(0, 60) + "...";
  }
}
