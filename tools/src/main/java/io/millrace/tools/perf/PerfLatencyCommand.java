package io.millrace.tools.perf;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.OffsetSpec;
import io.millrace.client.TopicPartition;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.TimeArgument;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code millrace perf latency}. Producer and consumer are in one process, so they share a clock.
 */
@Command(
    name = "latency",
    description = "Measures the time from a producer to a consumer, at a steady rate.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace perf latency",
      "  millrace perf latency --rate 10000 --duration 1m --json | jq .latencyMs.p99",
      "",
      "Latency counts from the time at which a record was due, so a stall shows in every record that it delays."
    })
final class PerfLatencyCommand implements Callable<Integer> {

  /** A value begins with the id of its phase and the time at which it was due. */
  private static final int STAMP_BYTES = 2 * Long.BYTES;

  private static final Duration POLL = Duration.ofMillis(20);

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private TopicOptions topics;
  @Mixin private LoadOptions load;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Records per second. Default: ${DEFAULT-VALUE}.")
  private long rate;

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      defaultValue = "3s",
      description = "How long to send before measuring. Default: ${DEFAULT-VALUE}.")
  private String warmUp = "3s";

  @Override
  public Integer call() {
    Schedule schedule = load.schedule(LoadOptions.positive("--rate", rate));
    long warmUpNanos =
        TimeUnit.MILLISECONDS.toNanos(TimeArgument.durationMillis("--warm-up", warmUp));
    int recordBytes = load.recordBytes(STAMP_BYTES);
    try (PerfRun run = new PerfRun(cluster, console)) {
      List<TopicPartition> partitions = run.openTopic(topics);
      String topic = partitions.get(0).topic();
      try (Consumer<byte[], byte[]> consumer =
              run.consumer(run.offsets(partitions, OffsetSpec.latest()));
          LoadGenerator generator = new LoadGenerator(run, topic, recordBytes)) {
        measure(
            run,
            generator,
            consumer,
            new Schedule(rate, Schedule.UNLIMITED, warmUpNanos),
            "warm-up ");
        measure(run, generator, consumer, schedule, "received").print(console, topic, schedule);
      }
    }
    return ExitCode.OK;
  }

  /** Sends on another thread and reads on this one. Records of other producers are skipped. */
  private Measurement measure(
      PerfRun run,
      LoadGenerator generator,
      Consumer<byte[], byte[]> consumer,
      Schedule schedule,
      String label) {
    long phase = new SecureRandom().nextLong();
    try (Meter meter = new Meter(label, run::note)) {
      CompletableFuture<Long> sent =
          CompletableFuture.supplyAsync(
              () ->
                  generator.send(
                      schedule,
                      (value, due) -> ByteBuffer.wrap(value).putLong(phase).putLong(due),
                      due -> {}),
              task -> new Thread(task, "millrace-perf-sender").start());
      long received = 0;
      long lastArrival = System.nanoTime();
      while (!run.isStopped() && (!sent.isDone() || received < cluster.await(sent))) {
        for (ConsumerRecord<byte[], byte[]> one : consumer.poll(POLL)) {
          byte[] value = one.value();
          if (value != null
              && value.length >= STAMP_BYTES
              && ByteBuffer.wrap(value).getLong() == phase) {
            meter.time(value.length, ByteBuffer.wrap(value).getLong(Long.BYTES));
            received++;
            lastArrival = System.nanoTime();
          }
        }
        if (System.nanoTime() - lastArrival > run.timeout().toNanos()) {
          throw run.stalled(received);
        }
      }
      return meter.finish();
    }
  }
}
