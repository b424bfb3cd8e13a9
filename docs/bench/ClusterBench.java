import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Figures of growing and restarting a cluster, with an unmodified kafka-clients. Prints one line {@code figure VALUE TITLE} per figure and run;
 * {@code docs/bench/cluster} makes a table of them.
 *
 * <p>Arguments: WORKLOAD PEER_SCRIPT DIRECTORY GIGABYTES KILLS.
 */
public final class ClusterBench {

  private static final int LOAD_PARTITIONS = 6;
  private static final int DATA_PARTITIONS = 60;

  private record Ack(int partition, long dueNanos, long nanos) {}

  /** From Linux. In a virtual machine, latencies are comparable only if the host has taken a similar share of the CPU. */
  private record CpuTicks(long all, long stolen) {
    static CpuTicks now() throws Exception {
      long[] ticks = Arrays.stream(Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +")).skip(1).limit(8).mapToLong(Long::parseLong).toArray();
      return new CpuTicks(Arrays.stream(ticks).sum(), ticks[7]);
    }

    double percentStolenSince() throws Exception {
      CpuTicks now = now();
      return 100.0 * (now.stolen - stolen) / (now.all - all);
    }
  }

  private final String script;
  private final String directory;
  private final String bootstrap;
  private final Admin admin;
  private final Queue<Ack> acks = new ConcurrentLinkedQueue<>();
  private final AtomicLong failures = new AtomicLong();

  private ClusterBench(String script, String directory) throws Exception {
    this.script = script;
    this.directory = directory;
    this.bootstrap = run(script, "bootstrap", directory);
    this.admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
  }

  public static void main(String[] args) {
    try {
      ClusterBench bench = new ClusterBench(args[1], args[2]);
      switch (args[0]) {
        case "grow" -> bench.grow(Double.parseDouble(args[3]));
        case "rolling" -> bench.rollingRestart();
        case "failover" -> bench.failover(Integer.parseInt(args[4]));
        case "rejoin" -> bench.rejoin();
        case "sparse" -> bench.sparse();
        case "many-partitions" -> bench.manyPartitions();
        default -> throw new IllegalArgumentException("no workload " + args[0]);
      }
      System.exit(0);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private void grow(double gigabytes) throws Exception {
    create("data", DATA_PARTITIONS);
    write("data", DATA_PARTITIONS, (long) (gigabytes * 1e9 / 50_000), 50_000);
    run("sync");
    startLoad(1_000);
    Thread.sleep(25_000);
    long before = System.nanoTime();
    CpuTicks ticks = CpuTicks.now();
    Thread.sleep(60_000);
    figure(ticks.percentStolenSince(), "CPU taken by the host before the move, %");
    figure(latency(before, 0.5), "produce before the move, p50, ms");
    figure(latency(before, 0.99), "produce before the move, p99, ms");

    boolean byHand = brokers() == 4;
    if (byHand) {
      moveEveryFourthReplica();
    } else {
      peer("add-node", 4);
      await(100, () -> brokers() == 4);
    }
    long began = System.nanoTime();
    long[] lastMove = {began};
    ticks = CpuTicks.now();
    await(
        1_000,
        () -> {
          if (!admin.listPartitionReassignments().reassignments().get().isEmpty()) {
            lastMove[0] = System.nanoTime();
          }
          return lastMove[0] != began && secondsSince(lastMove[0]) > 12;
        });
    if (byHand) {
      admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
      Thread.sleep(1_000);
    }
    figure(ticks.percentStolenSince(), "CPU taken by the host during the move, %");
    figure(latency(began, lastMove[0], 0.5), "produce during the move, p50, ms");
    figure(latency(began, lastMove[0], 0.99), "produce during the move, p99, ms");
    double seconds = (lastMove[0] - began) / 1e9;
    int[] replicas = new int[4]; // all partitions have the same size
    int[] leaders = new int[4];
    for (TopicPartitionInfo partition : partitions("data")) {
      partition.replicas().forEach(broker -> replicas[broker.id() - 1]++);
    }
    for (String topic : List.of("data", "load")) {
      partitions(topic).forEach(partition -> leaders[partition.leader().id() - 1]++);
    }
    figure(seconds, "time to balance, s");
    figure(gigabytes * 1000 * replicas[3] / DATA_PARTITIONS / seconds, "copy rate, MB/s");
    figure(spread(replicas), "bytes, largest distance from even, %");
    figure(spread(leaders), "leaders, largest distance from even, %");
    figure(failures.get(), "failed sends");
  }

  /** The best plan for a broker that does not balance itself. */
  private void moveEveryFourthReplica() throws Exception {
    Map<TopicPartition, Optional<NewPartitionReassignment>> plan = new HashMap<>();
    for (int partition = 0; partition < DATA_PARTITIONS; partition++) {
      if (partition % 4 < 3) {
        List<Integer> target = new ArrayList<>(firstReplicas(partition));
        target.set(partition % 4, 4);
        plan.put(new TopicPartition("data", partition), Optional.of(new NewPartitionReassignment(target)));
      }
    }
    admin.alterPartitionReassignments(plan).all().get();
  }

  private void rollingRestart() throws Exception {
    startLoad(2_000);
    Thread.sleep(15_000);
    for (int node = 1; node <= 3; node++) {
      long began = System.nanoTime();
      peer("stop-node", node);
      peer("start-node", node);
      await(200, () -> inSync("load", 3));
      Thread.sleep(12_000); // Millrace returns the leaderships in this time
      figure(longestPause(began), "restart of a node: longest pause of a partition, s");
    }
    figure(failures.get(), "failed sends");
  }

  /** Kills the controller and another node in turn. Each of them leads two partitions at that time. */
  private void failover(int kills) throws Exception {
    startLoad(500);
    Thread.sleep(5_000);
    double[] leader = new double[kills];
    double[] controller = new double[kills];
    for (int i = 0; i < kills; i++) {
      leader[i] = pauseAfterKilling((controller() + i % 2) % 3 + 1);
      controller[i] = pauseAfterKilling(controller());
      System.err.printf(Locale.ROOT, "%d of %d: leader %.3f s, controller %.3f s%n", i + 1, kills, leader[i], controller[i]);
    }
    distribution(leader, "kill -9 of a leader: longest pause of a partition, s");
    distribution(controller, "kill -9 of the controller: longest pause of a partition, s");
    figure(failures.get(), "failed sends");
  }

  /** Returns when the node leads its partitions again. */
  private double pauseAfterKilling(int node) throws Exception {
    long began = System.nanoTime();
    run(script, "stop-node", directory, String.valueOf(node), "KILL");
    awaitNewAcks();
    double pause = longestPause(began);
    acks.clear();
    peer("start-node", node);
    await(100, () -> brokers() == 3 && inSync("load", 3));
    await(100, this::electPreferredLeaders);
    awaitNewAcks();
    Thread.sleep(500 + new Random().nextInt(500)); // so that kills are not in step with heartbeats
    return pause;
  }

  private boolean electPreferredLeaders() throws Exception {
    admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
    return partitions("load").stream().allMatch(partition -> partition.replicas().get(0).equals(partition.leader()));
  }

  private void awaitNewAcks() throws Exception {
    long now = System.nanoTime();
    await(50, () -> acks.stream().filter(ack -> ack.dueNanos > now).mapToInt(Ack::partition).distinct().count() == LOAD_PARTITIONS);
  }

  private static void distribution(double[] values, String title) {
    Arrays.sort(values);
    Arrays.stream(values).forEach(value -> figure(value, title));
    if (values.length >= 100) {
      figure(values[(int) Math.ceil(values.length * 0.99) - 1], title + ", p99");
    }
  }

  private void rejoin() throws Exception {
    create("many", 2_000);
    write("many", 2_000, 2_000, 100);
    for (int run = 0; run < 3; run++) {
      peer("stop-node", 2);
      await(200, () -> inSync("many", 2));
      long began = System.nanoTime();
      peer("start-node", 2);
      await(100, () -> brokers() == 3 && inSync("many", 3));
      figure(secondsSince(began), "from exec until a node is in the ISR of 2,000 partitions, s");
    }
    startLoad(500);
    Thread.sleep(20_000);
    long began = System.nanoTime();
    Thread.sleep(5_000);
    figure(latency(began, 0.5), "produce beside 2,000 idle partitions, p50, ms");
    figure(latency(began, 0.99), "produce beside 2,000 idle partitions, p99, ms");
  }

  private void sparse() throws Exception {
    create("sparse", 9_000);
    write("sparse", 9_000, 9_000, 100);
    send("sparse", 9_000, 50);
    Thread.sleep(25_000);
    for (int run = 0; run < 3; run++) {
      long began = System.nanoTime();
      double cpuBefore = cpuSeconds();
      Thread.sleep(5_000);
      figure((cpuSeconds() - cpuBefore) / secondsSince(began), "50 records/s to 9,000 partitions: cores used by the brokers");
      figure(latency(began, 0.5), "the same, produce p50, ms");
      figure(latency(began, 0.99), "the same, produce p99, ms");
    }
  }

  private double cpuSeconds() throws Exception {
    long millis = 0;
    for (String pid : pids()) {
      millis += ProcessHandle.of(Long.parseLong(pid)).orElseThrow().info().totalCpuDuration().orElseThrow().toMillis();
    }
    return millis / 1e3;
  }

  private void manyPartitions() throws Exception {
    for (int node = 4; node <= 6; node++) {
      peer("add-node", node);
    }
    await(200, () -> brokers() == 6);
    long emptyHeap = liveHeapBytes();
    long began = System.nanoTime();
    for (int topic = 0; topic < 100; topic++) {
      admin.createTopics(List.of(new NewTopic("many-" + topic, 1_000, (short) 1))).all().get();
    }
    write("many-99", 1_000, 1_000, 100);
    figure(secondsSince(began), "creating 100,000 partitions with one replica, s");
    figure((liveHeapBytes() - emptyHeap) / 100_000.0, "live heap of all nodes per partition, bytes");

    int controller = controller();
    began = System.nanoTime();
    run("kill", "-KILL", pids().get(controller - 1));
    await(50, () -> partitions("many-99").stream().anyMatch(partition -> partition.leader() == null || partition.leader().id() < 0));
    figure(secondsSince(began), "from kill -9 of the controller until clients see its partitions changed, s");
  }

  private long liveHeapBytes() throws Exception {
    long bytes = 0;
    for (String pid : pids()) {
      String histogram = run(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), pid, "GC.class_histogram");
      bytes += Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }
    return bytes;
  }

  private void startLoad(int perSecond) throws Exception {
    create("load", LOAD_PARTITIONS);
    send("load", LOAD_PARTITIONS, perSecond);
  }

  /** Sends records of 1 KiB at a fixed rate until the program ends, to one partition after the other. */
  private void send(String topic, int partitions, int perSecond) {
    KafkaProducer<byte[], byte[]> producer = producer(0, 16_384);
    byte[] value = new byte[1024];
    long start = System.nanoTime();
    new Thread(
            () -> {
              for (long i = 0; ; i++) {
                long due = start + i * 1_000_000_000L / perSecond;
                int partition = (int) (i % partitions);
                LockSupport.parkNanos(due - System.nanoTime());
                producer.send(
                    new ProducerRecord<>(topic, partition, null, value),
                    (metadata, failure) -> {
                      count(failure);
                      if (failure == null) {
                        acks.add(new Ack(partition, due, System.nanoTime()));
                      }
                    });
              }
            })
        .start();
  }

  private void write(String topic, int partitions, long records, int bytes) {
    byte[] value = new byte[bytes];
    new Random(1).nextBytes(value);
    try (KafkaProducer<byte[], byte[]> producer = producer(50, 5 * (bytes + 100))) {
      for (long i = 0; i < records; i++) {
        producer.send(new ProducerRecord<>(topic, (int) (i % partitions), null, value), (metadata, failure) -> count(failure));
      }
    }
    if (failures.get() > 0) {
      throw new IllegalStateException(failures + " records were not written to " + topic);
    }
  }

  private void count(Exception failure) {
    if (failure != null) {
      failures.incrementAndGet();
    }
  }

  private double latency(long from, double quantile) {
    return latency(from, System.nanoTime(), quantile);
  }

  /** In milliseconds from the time at which a record was due. */
  private double latency(long from, long to, double quantile) {
    long[] sorted = acks.stream().filter(ack -> ack.dueNanos >= from && ack.dueNanos < to).mapToLong(ack -> ack.nanos - ack.dueNanos).sorted().toArray();
    return sorted.length == 0 ? Double.POSITIVE_INFINITY : sorted[(int) (sorted.length * quantile)] / 1e6;
  }

  private double longestPause(long from) {
    long[] last = new long[LOAD_PARTITIONS];
    long longest = 0;
    for (Ack ack : acks) {
      if (ack.nanos >= from) {
        longest = Math.max(longest, ack.nanos - last[ack.partition]);
      }
      last[ack.partition] = ack.nanos;
    }
    return Math.max(longest / 1e9, secondsSince(Arrays.stream(last).min().orElseThrow()));
  }

  private static double spread(int[] counts) {
    double even = Arrays.stream(counts).average().orElseThrow();
    return Arrays.stream(counts).mapToDouble(count -> 100 * Math.abs(count - even) / even).max().orElseThrow();
  }

  private void create(String topic, int partitions) throws Exception {
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    IntStream.range(0, partitions).forEach(partition -> replicas.put(partition, firstReplicas(partition)));
    admin.createTopics(List.of(new NewTopic(topic, replicas))).all().get();
  }

  private static List<Integer> firstReplicas(int partition) {
    return List.of(partition % 3 + 1, (partition + 1) % 3 + 1, (partition + 2) % 3 + 1);
  }

  private KafkaProducer<byte[], byte[]> producer(int lingerMs, int batchBytes) {
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "linger.ms", lingerMs, "batch.size", batchBytes);
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private int controller() throws Exception {
    return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
  }

  private int brokers() throws Exception {
    return admin.describeCluster().nodes().get().size();
  }

  private boolean inSync(String topic, int replicas) throws Exception {
    return partitions(topic).stream().allMatch(partition -> partition.isr().size() == replicas);
  }

  private List<TopicPartitionInfo> partitions(String topic) throws Exception {
    return admin.describeTopics(Set.of(topic)).allTopicNames().get().get(topic).partitions();
  }

  private static void await(int intervalMs, Callable<Boolean> condition) throws Exception {
    for (long began = System.nanoTime(); secondsSince(began) < 1_200; Thread.sleep(intervalMs)) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (ExecutionException e) {
        System.err.println("trying again after " + e.getCause());
      }
    }
    throw new IllegalStateException("gave up after 20 minutes");
  }

  private List<String> pids() throws Exception {
    return Arrays.stream(run(script, "pids", directory).split(",")).map(entry -> entry.split("=")[1]).toList();
  }

  private void peer(String call, int node) throws Exception {
    run(script, call, directory, String.valueOf(node));
  }

  private static String run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String output = new String(process.getInputStream().readAllBytes()).trim();
    if (process.waitFor() != 0) {
      throw new IllegalStateException(String.join(" ", command) + " failed");
    }
    return output;
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static void figure(double value, String title) {
    System.out.printf(Locale.ROOT, "figure %.4f %s%n", value, title);
  }
}
