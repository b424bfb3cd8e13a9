package io.millrace.bench.growth;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Distribution;
import io.millrace.bench.cluster.Machine;
import io.millrace.bench.cluster.Wait;
import io.millrace.bench.workload.Sender;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A cluster in which every node stores all records, in the small batches of slow producers. */
public final class FullNodes implements AutoCloseable {
  private static final String TOPIC = "events";
  private static final int PARTITIONS = 150;

  /** Each record is a batch of its own, and just large enough to get an entry in the index. */
  private static final int VALUE_BYTES = 4100;

  private static final Map<String, String> PRODUCER =
      Map.of(
          "batch.size",
          "4400",
          "send.buffer.bytes",
          "-1",
          "request.timeout.ms",
          "120000",
          "delivery.timeout.ms",
          "600000",
          "max.block.ms",
          "600000");
  private static final double MAX_HEAP_DIFFERENCE_MB = 10;
  private static final double MAX_READ_PERCENT = 2;
  private static final Duration PATIENCE = Duration.ofMinutes(30);

  private final Distribution product;
  private final Report report;
  private final Cluster cluster;
  private List<Sample> atATenth = List.of();
  private long records;

  public FullNodes(Distribution product, int nodes, Path scratch, Report report)
      throws IOException {
    this.product = product;
    this.report = report;
    this.cluster =
        new Cluster(new Counted(product, Map.of("http.listener", "off"), ""), nodes, scratch);
  }

  /** Starts the nodes, fills them, and compares their heaps with those at a tenth of the size. */
  public void fill(double gigabytes) throws Exception {
    Machine.requireRoom(cluster.directory(), (long) (gigabytes * 1.05e9 * cluster.size()));
    cluster.format();
    cluster.start();
    cluster.clients().createOnce(TOPIC, PARTITIONS, cluster.size());
    long began = System.nanoTime();
    try (var sender = new Sender(cluster, PRODUCER)) {
      // Otherwise the producer would wait for a dead node until its timeouts end.
      cluster.processes().forEach(node -> closeAtExit(node, sender));
      atATenth = fillTo(gigabytes / 10, sender);
      fillTo(gigabytes * 0.4, sender);
      fillTo(gigabytes * 0.7, sender);
      judgeHeap("when full", fillTo(gigabytes, sender));
    } finally {
      cluster.requireRunning(); // a better explanation than the producer's
    }
    report.note(
        product,
        "filling %d x %s GB took %.0f s".formatted(cluster.size(), gigabytes, secondsSince(began)));
    report.keepLogs(cluster, "of " + cluster.size() + " filled");
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the sending thread reports the failure
  private static void closeAtExit(ProcessHandle node, Sender sender) {
    node.onExit().thenRun(sender::close);
  }

  private List<Sample> fillTo(double gigabytes, Sender sender)
      throws IOException, InterruptedException {
    byte[] value = new byte[VALUE_BYTES];
    new Random(1).nextBytes(value);
    for (long end = (long) (gigabytes * 1e9 / VALUE_BYTES); records < end; records++) {
      sender.send(new ProducerRecord<>(TOPIC, (int) (records % PARTITIONS), null, value));
    }
    sender.flush();
    return sample("%.2f GB".formatted(gigabytes));
  }

  /** Kills the only node, and returns the seconds from its start until it offers all records. */
  public double killAndStart() throws Exception {
    cluster.kill(1);
    long began = System.nanoTime();
    cluster.launch(1);
    await("the leaders of all partitions", 100, () -> storedRecords() >= 0);
    double seconds = secondsSince(began);
    Sample started = sample("after kill -9").get(0);
    double read = Math.max(started.get(Count.READ), started.get(Count.DISK_READ));
    double percent = 100 * read * 1e6 / (records * VALUE_BYTES);
    report.goal(
        product,
        percent < MAX_READ_PERCENT,
        "the start took %.1f s and read %.0f MB, or %.2f %% of the data; the goal is under %.0f %%"
            .formatted(seconds, read, percent, MAX_READ_PERCENT));
    judgeRecords();
    return seconds;
  }

  /** Gives the last node an empty disk under load, and waits until the node is in sync again. */
  public void wipeAndRebuild() throws Exception {
    int wiped = cluster.size();
    var topic = new NumberedTopic(cluster.clients(), Map.of(), "load").create(Map.of());
    try (var load =
        new PacedLoad(
            product,
            "load during the rebuild",
            new PlainLoad(topic),
            Duration.ofMillis(200),
            PATIENCE)) {
      cluster.kill(wiped);
      cluster.wipe(wiped);
      Wait.until(
          "the wiped node to leave the in-sync replicas",
          Clients.LARGE_POLL_MILLIS,
          () -> partitionsInSyncOn(wiped) == 0);
      long began = System.nanoTime();
      cluster.launch(wiped);
      await(
          "the wiped node to be in sync",
          Clients.LARGE_POLL_MILLIS,
          () -> partitionsInSyncOn(wiped) == PARTITIONS);
      report.note(product, "rebuilding node %d took %.1f s".formatted(wiped, secondsSince(began)));
      load.finish(report);
    }
    judgeHeap("after the rebuild", sample("after the rebuild"));
    judgeRecords();
  }

  private long partitionsInSyncOn(int node) throws InterruptedException, ExecutionException {
    return cluster.clients().describe(TOPIC).stream()
        .flatMap(partition -> partition.isr().stream())
        .filter(replica -> replica.id() == node)
        .count();
  }

  private long storedRecords() throws InterruptedException, ExecutionException {
    var ends =
        Clients.partitions(TOPIC, PARTITIONS).stream()
            .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
    return cluster.clients().admin().listOffsets(ends).all().get().values().stream()
        .mapToLong(end -> end.offset())
        .sum();
  }

  private void await(String what, long pollMillis, Callable<Boolean> condition) throws Exception {
    Wait.until(
        what,
        pollMillis,
        PATIENCE,
        () -> {
          cluster.requireRunning();
          return condition.call();
        });
  }

  private List<Sample> sample(String stage) throws IOException, InterruptedException {
    List<Sample> samples = new ArrayList<>();
    String label = "of " + cluster.size() + ", " + stage;
    for (int node = 1; node <= cluster.size(); node++) {
      Sample sample = Sample.take(cluster, node, report.file(cluster, node, label + ".histogram"));
      report.counts(product, "node " + node + " " + label, sample);
      samples.add(sample);
    }
    return samples;
  }

  private void judgeHeap(String when, List<Sample> samples) {
    double growth =
        IntStream.range(0, samples.size())
            .mapToDouble(i -> samples.get(i).get(Count.HEAP) - atATenth.get(i).get(Count.HEAP))
            .max()
            .orElseThrow();
    report.goal(
        product,
        growth <= MAX_HEAP_DIFFERENCE_MB,
        "%s, a node's live heap is up to %.1f MB larger than with a tenth of the data; the goal is %.0f MB"
            .formatted(when, growth, MAX_HEAP_DIFFERENCE_MB));
  }

  private void judgeRecords() throws InterruptedException, ExecutionException {
    long stored = storedRecords();
    report.goal(
        product,
        stored == records,
        "the end offsets add up to %d of %d records".formatted(stored, records));
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  /** Kills the nodes and deletes their data. */
  @Override
  public void close() throws IOException {
    try (cluster) {
      report.keepLogs(cluster, "of " + cluster.size() + " end");
    }
  }
}
