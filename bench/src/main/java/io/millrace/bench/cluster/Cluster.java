package io.millrace.bench.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The processes of a cluster on this machine. Nodes are numbered from 1. Each is a broker and a
 * voter, unless the distribution changes that.
 */
public final class Cluster implements AutoCloseable {
  private static final int SHOWN_LOG_LINES = 15;
  private static final Duration STOP_LIMIT = Duration.ofMinutes(15);

  private final Distribution distribution;
  private final Path directory;
  private final List<Integer> clientPorts = new ArrayList<>();
  private final List<Integer> controllerPorts = new ArrayList<>();
  private final List<Integer> tlsPorts = new ArrayList<>();
  private final Set<Needs> needs;
  private final List<LimitedDisk> limitedDisks = new CopyOnWriteArrayList<>();
  private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
  private final Thread exitHook = new Thread(this::destroy);

  /** Created at the first use, because formatting can write their login. Guarded by this. */
  private @Nullable Clients clients;

  /** Guarded by this, so that no node starts after Ctrl-C has ended the others. */
  private boolean isDestroyed;

  /** Starts nothing yet. The data goes into a new directory under {@code scratch}. */
  public Cluster(Distribution distribution, int nodes, Path scratch) throws IOException {
    this(distribution, nodes, scratch, Set.of());
  }

  public Cluster(Distribution distribution, int nodes, Path scratch, Set<Needs> needs)
      throws IOException {
    this.distribution = distribution;
    this.needs = needs;
    this.directory =
        Files.createTempDirectory(Files.createDirectories(scratch), "cluster-").toAbsolutePath();
    for (int i = 0; i < nodes; i++) {
      clientPorts.add(Ports.next());
      controllerPorts.add(Ports.next());
      if (needs.contains(Needs.TLS_LISTENER)) {
        tlsPorts.add(Ports.next());
      }
    }
    Runtime.getRuntime().addShutdownHook(exitHook);
  }

  public Distribution distribution() {
    return distribution;
  }

  public Path directory() {
    return directory;
  }

  public Path logDirectory(int id) {
    return disk(id).resolve("node-" + id);
  }

  /** The directory that holds a node's log directory. */
  Path disk(int id) {
    return needs.contains(Needs.LIMITED_DISK) ? directory.resolve("disk-" + id) : directory;
  }

  /** Sets how far the kernel reads ahead on the nodes' limited disks. */
  public void setReadAhead(int kib) throws IOException {
    for (LimitedDisk disk : limitedDisks) {
      disk.setReadAhead(kib);
    }
  }

  /** The counters of the nodes' limited disks, or of the whole machine if the nodes have none. */
  public DiskCounters diskCounters() throws IOException {
    if (limitedDisks.isEmpty()) {
      var machine = Machine.Counters.now();
      return new DiskCounters(machine.bytesRead(), machine.bytesWritten());
    }
    var sum = new DiskCounters(0, 0);
    for (LimitedDisk disk : limitedDisks) {
      sum = sum.plus(disk.counters());
    }
    return sum;
  }

  /** The directory of the {@link Needs#OBJECT_STORE}. */
  public Path objectStore() {
    return directory.resolve("store");
  }

  public int size() {
    return clientPorts.size();
  }

  public int controllerPort(int id) {
    return controllerPorts.get(id - 1);
  }

  public String clientAddress(int id) {
    return address(id, clientPorts);
  }

  public synchronized Clients clients() {
    if (clients == null) {
      clients =
          new Clients(ofEachNode(this::clientAddress), distribution.clientSettings(directory));
    }
    return clients;
  }

  /** The settings that lead a client to the {@link Needs#TLS_LISTENER}. */
  public Map<String, String> tlsClientSettings() {
    return certificate().clientSettings(address(1, tlsPorts));
  }

  /** The segment files of a replica, oldest first. None if the node has no such replica. */
  public List<File> segments(int id, TopicPartition partition) {
    File replica = logDirectory(id).resolve(partition.toString()).toFile();
    File[] segments = replica.listFiles((parent, name) -> name.endsWith(".log"));
    return segments == null ? List.of() : Stream.of(segments).sorted().toList();
  }

  /** Writes the files of the nodes. */
  public void format() throws IOException, InterruptedException {
    if (needs.contains(Needs.TLS_LISTENER)) {
      certificate().create(ofEachNode(id -> "ip:" + Host.of(id).address()));
    }
    for (int id = 1; id <= size(); id++) {
      if (needs.contains(Needs.LIMITED_DISK)) {
        limitedDisks.add(LimitedDisk.mount(disk(id)));
      }
      try (var writer = Files.newBufferedWriter(config(id))) {
        settings(id).store(writer, null);
      }
      distribution.format(config(id));
    }
  }

  /** Starts all nodes, and waits until clients see them. */
  public void start() throws Exception {
    for (int id = 1; id <= size(); id++) {
      launch(id);
    }
    awaitNodes();
  }

  public synchronized void launch(int id) throws IOException {
    if (isDestroyed) {
      throw new IOException("the benchmark is ending");
    }
    ProcessBuilder node = distribution.command(config(id));
    if (needs.contains(Needs.MANY_PROCESSORS)) {
      node.environment()
          .merge(
              "JAVA_TOOL_OPTIONS", "-XX:ActiveProcessorCount=32", (set, ours) -> set + " " + ours);
    }
    node.command().addAll(0, Host.of(id).launcher());
    processes.put(id, node.redirectErrorStream(true).redirectOutput(log(id).toFile()).start());
  }

  public void awaitNodes() throws Exception {
    var options = new DescribeClusterOptions().timeoutMs(2000);
    Wait.until(
        "the nodes of " + distribution.name(),
        () -> {
          requireRunning();
          return clients().admin().describeCluster(options).nodes().get().size() == size();
        });
  }

  /** Fails if a node that was started has ended. */
  public void requireRunning() throws IOException {
    for (var node : processes.entrySet()) {
      if (!node.getValue().isAlive()) {
        throw new IOException(
            "node %d of %s has ended.\n%s"
                .formatted(node.getKey(), distribution.name(), endsOfLogs()));
      }
    }
  }

  /** Gives a stopped node an empty disk. */
  public void wipe(int id) throws IOException, InterruptedException {
    delete(logDirectory(id));
    distribution.format(config(id));
  }

  /** Sends SIGTERM, and waits for the end. */
  public void stop(int id) throws InterruptedException {
    process(id).destroy();
    if (!process(id).waitFor(STOP_LIMIT)) {
      throw new IllegalStateException("node %d does not stop.\n%s".formatted(id, endsOfLogs()));
    }
  }

  /** Sends SIGKILL, and waits for the end. */
  public void kill(int id) throws InterruptedException {
    process(id).destroyForcibly().waitFor();
  }

  public Process process(int id) {
    return Objects.requireNonNull(processes.get(id));
  }

  /** Of the nodes that are running. */
  public List<ProcessHandle> processes() {
    return processes.values().stream().filter(Process::isAlive).map(Process::toHandle).toList();
  }

  /** Of all nodes, since each was last started. */
  public double cpuSeconds() {
    return processes.keySet().stream().mapToDouble(this::cpuSeconds).sum();
  }

  public double cpuSeconds(int id) {
    Duration used =
        process(id)
            .info()
            .totalCpuDuration()
            .orElseThrow(() ->
                new IllegalStateException(
                    "node %d of %s has ended".formatted(id, distribution.name())));
    return used.toMillis() / 1e3;
  }

  /** Of all nodes. */
  public double residentMegabytes() throws IOException {
    long kibibytes = 0;
    for (Process node : processes.values()) {
      for (String line : Files.readAllLines(Path.of("/proc/" + node.pid() + "/status"))) {
        if (line.startsWith("VmRSS:")) {
          kibibytes += Long.parseLong(line.split("\\s+")[1]);
        }
      }
    }
    return kibibytes * 1024 / 1e6;
  }

  /** The last lines of each node's log, to explain a failure before the logs are deleted. */
  public String endsOfLogs() {
    var text = new StringBuilder();
    for (int id : new TreeSet<>(processes.keySet())) {
      text.append("The log of node %d of %s ends with:\n".formatted(id, distribution.name()));
      try {
        List<String> lines = Files.readAllLines(log(id));
        lines.stream()
            .skip(Math.max(0, lines.size() - SHOWN_LOG_LINES))
            .forEach(line -> text.append(line.indent(2)));
      } catch (IOException unreadable) {
        text.append(unreadable.toString().indent(2));
      }
    }
    return text.toString();
  }

  /** Kills the nodes and deletes their data. */
  @Override
  public synchronized void close() {
    if (clients != null) {
      clients.close();
    }
    destroy(); // first, so that a signal in the meantime still waits for the deletion
    try {
      Runtime.getRuntime().removeShutdownHook(exitHook);
    } catch (IllegalStateException exiting) {
      // The hook has nothing left to do.
    }
  }

  private synchronized void destroy() {
    if (isDestroyed) {
      return;
    }
    isDestroyed = true;
    processes.values().forEach(node -> node.destroyForcibly().onExit().join());
    limitedDisks.forEach(LimitedDisk::close);
    delete(directory);
  }

  private static void delete(Path root) {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Properties settings(int id) {
    Properties settings = new Properties();
    settings.setProperty("node.id", Integer.toString(id));
    settings.setProperty("process.roles", "broker,controller");
    settings.setProperty(
        "listeners",
        "PLAINTEXT://%s,CONTROLLER://%s"
            .formatted(clientAddress(id), address(id, controllerPorts)));
    settings.setProperty("controller.listener.names", "CONTROLLER");
    settings.setProperty(
        "controller.quorum.voters",
        ofEachNode(voter -> voter + "@" + address(voter, controllerPorts)));
    settings.setProperty("log.dirs", logDirectory(id).toString());
    if (!needs.contains(Needs.DEFAULT_SETTINGS)) {
      settings.setProperty("min.insync.replicas", Integer.toString(Math.min(size(), 2)));
      // With Kafka's 5 s, a receiver would wait longer for its assignment than a run takes.
      settings.setProperty("group.share.heartbeat.interval.ms", "500");
      settings.setProperty("group.share.min.heartbeat.interval.ms", "500");
      // The next run waits until deleted logs are gone, by default for a minute.
      settings.setProperty("log.segment.delete.delay.ms", "1000");
    }
    if (needs.contains(Needs.OBJECT_STORE)) {
      settings.setProperty("remote.storage.url", objectStore().toUri().toString());
    }

    if (needs.contains(Needs.TLS_LISTENER)) {
      settings.setProperty(
          "listeners", settings.getProperty("listeners") + ",SSL://" + address(id, tlsPorts));
      settings.setProperty(
          "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL");
      settings.putAll(certificate().nodeSettings());
    }
    settings.putAll(distribution.settings(size()));
    distribution.adjust(id, settings);
    return settings;
  }

  private Certificate certificate() {
    return new Certificate(directory.resolve("nodes.p12"));
  }

  private Path config(int id) {
    return directory.resolve("node-" + id + ".properties");
  }

  /** The output of a node since it was last started. */
  public Path log(int id) {
    return directory.resolve("node-" + id + ".log");
  }

  private String ofEachNode(IntFunction<String> item) {
    return IntStream.rangeClosed(1, size()).mapToObj(item).collect(Collectors.joining(","));
  }

  private static String address(int id, List<Integer> ports) {
    return Host.of(id).withPort(ports.get(id - 1));
  }
}
