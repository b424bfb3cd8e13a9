package io.millrace.bench.nodes;

import static io.millrace.bench.nodes.RackedNodes.RACKS;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Millrace;
import io.millrace.bench.cluster.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartitionInfo;

/** Three controllers, brokers with equally many replicas, and a spare broker for each rack. */
public final class LargeCluster implements AutoCloseable {
  static final String TOPIC = "large";
  static final int REPLICAS = 3;
  private static final int PARTITIONS_PER_BROKER = 100;

  private final Millrace millrace;
  private final Cluster nodes;
  private final int brokerCount;
  private final int partitions;

  /** Prepares brokers with 300 replicas each, and starts nothing yet. */
  public LargeCluster(Millrace millrace, int brokerCount, Path scratch) throws IOException {
    this(millrace, brokerCount, PARTITIONS_PER_BROKER * brokerCount, scratch);
  }

  LargeCluster(Millrace millrace, int brokerCount, int partitions, Path scratch)
      throws IOException {
    this.partitions = partitions;
    this.millrace = millrace;
    this.brokerCount = brokerCount;
    this.nodes = new Cluster(new RackedNodes(millrace), RACKS + brokerCount + RACKS, scratch);
  }

  public Cluster nodes() {
    return nodes;
  }

  List<Integer> controllers() {
    return ids(1, RACKS);
  }

  List<Integer> brokers() {
    return ids(RACKS + 1, brokerCount);
  }

  List<Integer> spares() {
    return ids(RACKS + brokerCount + 1, RACKS);
  }

  private static List<Integer> ids(int first, int count) {
    return IntStream.range(first, first + count).boxed().toList();
  }

  int partitions() {
    return partitions;
  }

  int activeController() throws Exception {
    return nodes.clients().admin().describeMetadataQuorum().quorumInfo().get().leaderId();
  }

  public void start() throws Exception {
    nodes.format();
    for (int id : controllers()) {
      nodes.launch(id);
    }
    start(brokers());
  }

  /**
   * Starts one broker for each core at a time, so that the starts do not starve the other nodes.
   */
  void start(List<Integer> ids) throws Exception {
    int cores = Runtime.getRuntime().availableProcessors();
    for (int from = 0; from < ids.size(); from += cores) {
      List<Integer> group = ids.subList(from, Math.min(ids.size(), from + cores));
      for (int id : group) {
        nodes.launch(id);
      }
      for (int id : group) {
        Wait.until("node " + id, () -> isReady(id));
      }
    }
  }

  private boolean isReady(int id) throws IOException {
    String log = Files.readString(nodes.log(id));
    if (!nodes.process(id).isAlive()) {
      throw new IOException("node " + id + " has ended:\n" + log);
    }
    return log.contains("\nReady ");
  }

  Stream<TopicPartitionInfo> describe() throws InterruptedException, ExecutionException {
    return nodes.clients().describe(TOPIC).stream();
  }

  /** Twenty partitions of each of these leaders. */
  IntStream someLedBy(List<Integer> leaders) throws InterruptedException, ExecutionException {
    List<TopicPartitionInfo> all = describe().toList();
    return leaders.stream()
        .flatMap(id -> all.stream().filter(one -> isLedBy(one, List.of(id))).limit(20))
        .mapToInt(TopicPartitionInfo::partition);
  }

  private static boolean isLedBy(TopicPartitionInfo partition, List<Integer> brokers) {
    return partition.leader() != null && brokers.contains(partition.leader().id());
  }

  void awaitLeadersAmong(List<Integer> brokers) throws Exception {
    Wait.until(
        "new leaders",
        Clients.LARGE_POLL_MILLIS,
        () -> describe().allMatch(one -> isLedBy(one, brokers)));
  }

  void awaitInSync() throws Exception {
    Wait.until(
        "all replicas to be in sync",
        Clients.LARGE_POLL_MILLIS,
        () ->
            describe()
                .allMatch(
                    one -> one.replicas().size() == REPLICAS && one.isr().size() == REPLICAS));
  }

  /** Runs a {@code millrace} command against this cluster, and returns its output. */
  String command(String... arguments) throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("-b", nodes.clientAddress(brokers().get(0))));
    return millrace.run(all);
  }

  @Override
  public void close() {
    nodes.close();
  }
}
