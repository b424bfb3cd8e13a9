package io.millrace.tools.perf;

import io.millrace.client.Consumer;
import io.millrace.client.OffsetSpec;
import io.millrace.client.TopicPartition;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NoEffect;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace perf consume}. */
@Command(
    name = "consume",
    description = "Measures how fast a topic is read from its beginning to its present end.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace perf consume                                  fills a temporary topic first",
      "  millrace perf consume --topic orders --duration 30s    only reads, and commits no offsets"
    })
@NoEffect(of = "--record-size", with = "--topic")
final class PerfConsumeCommand implements Callable<Integer> {

  private static final Duration POLL = Duration.ofMillis(20);

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private TopicOptions topics;
  @Mixin private LoadOptions load;

  @Override
  public Integer call() {
    Schedule limits = load.limits(0);
    int recordBytes = load.recordBytes(1);
    try (PerfRun run = new PerfRun(cluster, console)) {
      List<TopicPartition> partitions = run.openTopic(topics);
      String topic = partitions.get(0).topic();
      if (topics.existing() == null) {
        try (LoadGenerator generator = new LoadGenerator(run, topic, recordBytes)) {
          generator.measure(load.schedule(0));
        }
      }
      Map<TopicPartition, Long> starts = run.offsets(partitions, OffsetSpec.earliest());
      Map<TopicPartition, Long> ends = run.offsets(partitions, OffsetSpec.latest());
      if (starts.equals(ends)) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "topic " + topic + " has no records to read",
            "Without --topic, the command fills a temporary topic first.");
      }
      try (Consumer<byte[], byte[]> consumer = run.consumer(starts);
          Meter meter = new Meter("read", run::note)) {
        read(run, consumer, ends, limits, meter);
        meter.finish().print(console, topic, limits);
      }
    }
    return ExitCode.OK;
  }

  private static void read(
      PerfRun run,
      Consumer<byte[], byte[]> consumer,
      Map<TopicPartition, Long> ends,
      Schedule limits,
      Meter meter) {
    Deque<TopicPartition> unfinished = new ArrayDeque<>(ends.keySet());
    long start = System.nanoTime();
    long lastArrival = start;
    long read = 0;
    while (!unfinished.isEmpty()
        && !run.isStopped()
        && limits.includes(read, System.nanoTime() - start)) {
      LongSummaryStatistics sizes =
          consumer.poll(POLL).stream()
              .limit(limits.records() - read)
              .mapToLong(
                  one ->
                      (long) Math.max(0, one.serializedKeySize())
                          + Math.max(0, one.serializedValueSize()))
              .summaryStatistics();
      meter.count((int) sizes.getCount(), sizes.getSum());
      read += sizes.getCount();
      if (sizes.getCount() > 0) {
        lastArrival = System.nanoTime();
      } else if (System.nanoTime() - lastArrival > run.timeout().toNanos()) {
        throw run.stalled(read);
      }
      while (!unfinished.isEmpty()
          && consumer.position(unfinished.getFirst())
              >= ends.getOrDefault(unfinished.getFirst(), 0L)) {
        unfinished.removeFirst();
      }
    }
  }
}
