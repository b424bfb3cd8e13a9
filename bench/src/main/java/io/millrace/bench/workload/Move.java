package io.millrace.bench.workload;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Machine;
import io.millrace.bench.cluster.Wait;
import io.millrace.bench.report.Figure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Moves a topic from the other nodes to the last one, without a throttle. The topic has 100 MB for
 * each second of the run's length, and at most 2 GB. Each run has a new one. Beside the move runs a
 * load like {@link Flow#STEADY}.
 */
public record Move() implements Workload {

  private static final int PARTITIONS = 4;
  private static final int RECORD_BYTES = 100_000;

  /** Millrace needs this long to learn the usual latency of a new load. */
  private static final Duration LEAD_IN = Duration.ofSeconds(10);

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    long bytes = Math.min(20, length.toSeconds()) * 100_000_000;
    String topic = fill(cluster, bytes);
    List<Figure> figures = moveBesideSteady(cluster, topic, bytes);
    awaitDeletion(cluster, topic);
    return figures;
  }

  /** Creates a topic of this size, and returns its name. */
  private static String fill(Cluster cluster, long bytes) throws Exception {
    String topic = "move-" + UUID.randomUUID();
    Map<Integer, List<Integer>> replicas =
        IntStream.range(0, PARTITIONS)
            .boxed()
            .collect(Collectors.toMap(i -> i, i -> List.of(1 + i % (cluster.size() - 1))));
    var created =
        new NewTopic(topic, replicas)
            .configs(Map.of("min.insync.replicas", "1", "file.delete.delay.ms", "0"));
    cluster.clients().admin().createTopics(List.of(created)).all().get();
    // If Kafka refuses a first batch but takes the second, it refuses the first one for good.
    try (var sender = new Sender(cluster, Map.of())) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        sender.send(new ProducerRecord<>(topic, partition, null, Payload.of(1)));
      }
      sender.flush();
      byte[] value = new byte[RECORD_BYTES];
      new Random(1).nextBytes(value);
      for (long sent = 0; sent < bytes; sent += RECORD_BYTES) {
        sender.send(new ProducerRecord<>(topic, value));
      }
      sender.flush();
    }
    Machine.sync();
    Thread.sleep(1_500); // a cluster that has just been written to is not idle
    return topic;
  }

  private static List<Figure> moveBesideSteady(Cluster cluster, String topic, long bytes)
      throws Exception {
    String written = "beside-move";
    int partitions = Flow.STEADY.partitions();
    cluster.clients().createOnce(written, partitions, cluster.size());
    try (var load =
            new SteadyLoad(
                cluster, written, 3_000, partitions, Flow.STEADY.producer(), Content.LETTERS);
        var reader = new Reader(cluster, Map.of())) {
      reader.assign(Clients.partitions(written, partitions));
      reader.start(value -> {});
      return moveBeside(load, cluster, topic, bytes);
    }
  }

  private static List<Figure> moveBeside(SteadyLoad load, Cluster cluster, String topic, long bytes)
      throws Exception {
    watch(cluster, topic, Duration.ofSeconds(1)); // a new producer's first records are slow
    load.forgetDelays();
    watch(cluster, topic, LEAD_IN);
    double usual = load.millisSoFarAt(99);
    load.forgetDelays();
    Figure rate = move(cluster, topic, bytes).get(0);
    double during = load.millisSoFarAt(99);
    return List.of(
        rate,
        Figure.cost("usual producer p99, ms", usual),
        Figure.cost("producer p99, ms", during),
        Figure.cost("producer p99, times its usual value", during / usual));
  }

  /** Polls as during a move, so that the cost of polling is not put down to the move. */
  private static void watch(Cluster cluster, String topic, Duration length) throws Exception {
    Meter meter = new Meter(cluster);
    Wait.until("the start of the move", () -> hasMoved(cluster, topic) || !meter.isWithin(length));
  }

  /** Otherwise the old logs would be deleted during the next run, which may be the other side's. */
  private static void awaitDeletion(Cluster cluster, String topic) throws Exception {
    for (int id = 1; id < cluster.size(); id++) {
      Path directory = cluster.logDirectory(id);
      Wait.until(
          "the deletion of the moved logs",
          () -> {
            try (var logs = Files.newDirectoryStream(directory, "{" + topic + "*,*-delete}")) {
              return !logs.iterator().hasNext();
            }
          });
    }
  }

  private static boolean hasMoved(Cluster cluster, String topic) throws Exception {
    return cluster.clients().describe(topic).stream()
        .flatMap(partition -> partition.replicas().stream())
        .allMatch(node -> node.id() == cluster.size());
  }

  private static List<Figure> move(Cluster cluster, String topic, long bytes) throws Exception {
    Admin admin = cluster.clients().admin();
    List<Integer> target = List.of(cluster.size());
    Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
    for (int i = 0; i < PARTITIONS; i++) {
      moves.put(new TopicPartition(topic, i), Optional.of(new NewPartitionReassignment(target)));
    }
    Meter meter = new Meter(cluster);
    admin.alterPartitionReassignments(moves).all().get();
    Wait.until("the end of the move", () -> hasMoved(cluster, topic));
    return meter.ofBytes(bytes);
  }
}
