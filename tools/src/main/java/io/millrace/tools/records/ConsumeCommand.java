package io.millrace.tools.records;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerBuilder;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ConsumerRecords;
import io.millrace.client.IsolationLevel;
import io.millrace.client.OffsetReset;
import io.millrace.client.PartitionDescription;
import io.millrace.client.TopicPartition;
import io.millrace.client.WakeupException;
import io.millrace.tools.cli.BrokenPipe;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.StopSignal;
import io.millrace.tools.cli.TimeArgument;
import io.millrace.tools.cli.TopicArgument;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace consume}: prints the records of a topic. */
@Command(
    name = "consume",
    description = "Prints the records of a topic. By default, waits for new records until Ctrl-C.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace consume orders --from-beginning",
      "  millrace consume orders --partition 2 --offset 1000 --max-messages 10 --print-key --print-offset",
      "  millrace consume orders --from-time 2026-11-22T08:00:00Z --exit-at-end --json",
      "  millrace consume orders --from-time 15m",
      "  millrace consume orders --group billing --from-beginning",
      "",
      "The parts of a line have this order: partition, offset, timestamp, headers, key, value.",
      "",
      "With --group, several consumers share the partitions. Each continues at the committed offsets and commits the records that it has printed. --from-beginning then only applies to partitions without a committed offset."
    })
public final class ConsumeCommand implements Callable<Integer> {

  private static final Duration POLL = Duration.ofMillis(200);

  /** After this time without a record, the command tells the user that it is waiting. */
  private static final long WAITING_NANOS = 1_000_000_000L;

  /** How long Ctrl-C waits for the last commit and for leaving the group. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** The names of the start and the end in Kafka, kcat and rpk. */
  private static final Set<String> EARLIEST = Set.of("earliest", "beginning", "start");

  private static final Set<String> LATEST = Set.of("latest", "end");

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private TopicArgument topicArgument;
  @Mixin private LineFormat format;

  @Option(
      names = {"-g", "--group"},
      paramLabel = "GROUP",
      description = {
        "Consumer group to join. To disable offset commits:",
        "--consumer-property enable.auto.commit=false"
      })
  private @Nullable String group;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "Partition to read. Can be repeated. Default: all.")
  private List<Integer> partitions = new ArrayList<>();

  @Option(names = "--from-beginning", description = "Start with the oldest record.")
  private boolean fromBeginning;

  @Option(
      names = {"-o", "--offset"},
      paramLabel = "N|earliest|latest",
      description = "Offset to start at in each partition. -N starts with the last N records.")
  private @Nullable String offset;

  @Option(
      names = "--from-time",
      paramLabel = "TIME",
      description =
          "Start with the first record at or after this time: 2026-11-22T08:00:00Z, epoch milliseconds, or an age such as 90s, 15m, 2h or 3d.")
  private @Nullable String fromTime;

  @Option(
      names = {"-n", "--max-messages"},
      paramLabel = "N",
      description = "Exit after N records.")
  private @Nullable Long maxMessages;

  @Option(
      names = {"-e", "--exit-at-end"},
      description =
          "Exit at the current end of the topic instead of waiting for new records. In a group, at the end of the partitions that this consumer has.")
  private boolean exitAtEnd;

  @Option(
      names = "--idle-timeout-ms",
      paramLabel = "MS",
      description =
          "Exit if no record arrives for this time. In a group, the time starts when partitions are assigned. Default: --timeout-ms if given, otherwise never.")
  private @Nullable Long idleTimeoutMs;

  @Option(
      names = "--isolation-level",
      paramLabel = "LEVEL",
      description = "read_uncommitted or read_committed. Default: read_uncommitted.")
  private @Nullable IsolationLevel isolation;

  @Option(
      names = "--consumer-property",
      paramLabel = "KEY=VALUE",
      description = "Consumer setting, such as fetch.min.bytes=1000. Can be repeated.")
  private Map<String, String> consumerProperties = new LinkedHashMap<>();

  private volatile boolean stopping;

  /** Whether the user was told that the command is waiting for new records. */
  private boolean toldToWait;

  @Override
  public Integer call() throws IOException {
    String topic = topicArgument.name();
    format.applyKafkaProperties();
    checkFlags(topic);
    var properties = cluster.properties();
    consumerProperties.forEach(properties::setProperty);
    OutputStream out = new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16);
    String autoCommit = properties.getProperty("enable.auto.commit", "true").strip();
    boolean commits = !autoCommit.equalsIgnoreCase("false");
    ConsumerBuilder<byte[], byte[]> builder =
        Consumer.builder().properties(properties).autoCommit(false);
    if (isolation != null) {
      builder.isolation(isolation);
    }
    if (group != null) {
      builder.groupId(group);
      if (fromBeginning) {
        builder.offsetReset(OffsetReset.EARLIEST);
      }
    }
    cluster.check(builder, consumerProperties);
    Consumer<byte[], byte[]> consumer = builder.build();
    StopSignal signal =
        StopSignal.install(
            () -> {
              stopping = true;
              consumer.wakeup();
            },
            STOP_TIMEOUT);
    try (consumer) {
      read(consumer, topic, group, commits, out);
    } catch (WakeupException woken) {
      if (!stopping) {
        throw woken;
      }
    } finally {
      out.flush();
      signal.done();
    }
    return ExitCode.OK;
  }

  private void read(
      Consumer<byte[], byte[]> consumer,
      String topic,
      @Nullable String member,
      boolean commits,
      OutputStream out) {
    List<TopicPartition> chosen = choosePartitions(consumer, topic);
    Map<TopicPartition, Long> ends =
        exitAtEnd ? cluster.await(consumer.endOffsets(chosen)) : Map.of();
    if (member == null) {
      consumer.assign(chosen);
      seek(consumer, chosen);
      if (offset == null && fromTime == null && !fromBeginning && !exitAtEnd) {
        console.hint("Waiting for new records. Use --from-beginning to read existing ones.");
        toldToWait = true;
      }
      print(consumer, topic, ends, null, out);
      return;
    }
    PrintedOffsets printed =
        new PrintedOffsets(consumer, member, console, commits, System::nanoTime);
    console.hint("Joining group " + member + ".");
    consumer.subscribe(List.of(topic), printed);
    try {
      print(consumer, topic, ends, printed, out);
    } finally {
      printed.commit();
    }
  }

  private void checkFlags(String topic) {
    int begins = (fromBeginning ? 1 : 0) + (offset != null ? 1 : 0) + (fromTime != null ? 1 : 0);
    if (begins > 1) {
      throw new CommandFailure(
          ExitCode.USAGE, "--from-beginning, --offset and --from-time cannot be combined", null);
    }
    if (group != null && (offset != null || fromTime != null || !partitions.isEmpty())) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--group cannot be combined with --partition, --offset or --from-time",
          "To start at other offsets, first run: millrace groups reset-offsets "
              + group
              + " --topic "
              + topic);
    }
    if (group != null && group.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "--group is empty", null);
    }
    if (maxMessages != null && maxMessages < 0) {
      throw new CommandFailure(
          ExitCode.USAGE, "--max-messages is " + maxMessages + ", expected 0 or more", null);
    }
    if (idleTimeoutMs != null && idleTimeoutMs < 0) {
      throw new CommandFailure(
          ExitCode.USAGE, "--idle-timeout-ms is " + idleTimeoutMs + ", expected 0 or more", null);
    }
  }

  private List<TopicPartition> choosePartitions(Consumer<byte[], byte[]> consumer, String topic) {
    TreeSet<Integer> existing = new TreeSet<>();
    for (PartitionDescription partition :
        cluster.await(consumer.describeTopic(topic)).partitions()) {
      existing.add(partition.partition());
    }
    for (int partition : partitions) {
      if (!existing.contains(partition)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "topic "
                + topic
                + " has no partition "
                + partition
                + "; it has partitions 0 to "
                + existing.last(),
            null);
      }
    }
    return (partitions.isEmpty() ? existing : new TreeSet<>(partitions))
        .stream().map(partition -> new TopicPartition(topic, partition)).toList();
  }

  private void seek(Consumer<byte[], byte[]> consumer, List<TopicPartition> assigned) {
    if (fromBeginning || (offset != null && EARLIEST.contains(offset))) {
      consumer.seekToBeginning(assigned);
    } else if (fromTime != null) {
      consumer.seekToTimestamp(
          assigned, TimeArgument.parse("--from-time", fromTime, System::currentTimeMillis));
    } else if (offset == null || LATEST.contains(offset)) {
      consumer.seekToEnd(assigned);
    } else {
      seekToOffset(consumer, assigned, parseOffset(offset));
    }
  }

  private void seekToOffset(
      Consumer<byte[], byte[]> consumer, List<TopicPartition> assigned, long wanted) {
    if (wanted >= 0) {
      assigned.forEach(partition -> consumer.seek(partition, wanted));
      return;
    }
    Map<TopicPartition, Long> starts = cluster.await(consumer.beginningOffsets(assigned));
    Map<TopicPartition, Long> ends = cluster.await(consumer.endOffsets(assigned));
    for (TopicPartition partition : assigned) {
      consumer.seek(
          partition,
          Math.max(starts.getOrDefault(partition, 0L), ends.getOrDefault(partition, 0L) + wanted));
    }
  }

  private static long parseOffset(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--offset is '"
              + text
              + "', expected a number, -N for the last N records, earliest or latest",
          null);
    }
  }

  private void print(
      Consumer<byte[], byte[]> consumer,
      String topic,
      Map<TopicPartition, Long> ends,
      @Nullable PrintedOffsets offsets,
      OutputStream out) {
    long printed = 0;
    Long idleMs = idleTimeoutMs != null ? idleTimeoutMs : cluster.givenTimeoutMs();
    long lastRecordNanos = System.nanoTime();
    long joinedByNanos = lastRecordNanos + cluster.timeoutMs() * 1_000_000L;
    OutageNotice outage =
        new OutageNotice(() -> consumer.describeTopic(topic), console.err(), System::nanoTime);
    while (!stopping && (maxMessages == null || printed < maxMessages)) {
      if (exitAtEnd && isAtEnd(consumer, ends)) {
        return;
      }
      ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
      if (records.isEmpty()) {
        outage.idle();
      } else {
        outage.answered();
      }
      if (offsets != null) {
        offsets.reportAssignment();
      }
      boolean all = true;
      if (offsets != null && !records.isEmpty()) {
        offsets.received(records);
      }
      try {
        for (ConsumerRecord<byte[], byte[]> record : records) {
          if (maxMessages != null && printed >= maxMessages) {
            all = false;
            break;
          }
          // A group member commits what it has received, so it must print all of it.
          Long end = offsets != null ? null : ends.get(record.topicPartition());
          if (end == null || record.offset() < end) {
            format.write(record, console.json(), out);
            printed++;
            if (offsets != null) {
              offsets.written(record);
            }
          }
        }
        if (!records.isEmpty()) {
          // The reader of a pipe must see the records at once.
          out.flush();
          lastRecordNanos = System.nanoTime();
        }
        if (offsets != null && records.isEmpty()) {
          offsets.idle();
        } else if (offsets != null) {
          offsets.flushed(all);
        }
      } catch (IOException e) {
        if (printed > 0 && BrokenPipe.caused(e)) {
          return;
        }
        throw new UncheckedIOException("cannot write to standard output", e);
      }
      if (offsets != null && !offsets.hasJoined() && System.nanoTime() < joinedByNanos) {
        lastRecordNanos = System.nanoTime(); // the member has no partitions yet
      }
      long idleNanos = System.nanoTime() - lastRecordNanos;
      if (idleMs != null && idleNanos > idleMs * 1_000_000) {
        return;
      }
      if (!toldToWait && idleNanos > WAITING_NANOS) {
        toldToWait = true;
        console.hint("Waiting for new records. Press Ctrl-C to stop.");
      }
    }
  }

  /** A group member that has no partitions yet is not at the end. */
  private static boolean isAtEnd(
      Consumer<byte[], byte[]> consumer, Map<TopicPartition, Long> ends) {
    Set<TopicPartition> assigned = consumer.assignment();
    return !assigned.isEmpty()
        && assigned.stream()
            .allMatch(
                partition -> consumer.position(partition) >= ends.getOrDefault(partition, 0L));
  }
}
