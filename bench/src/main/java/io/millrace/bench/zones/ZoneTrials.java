package io.millrace.bench.zones;

import io.millrace.bench.WarmUp;
import io.millrace.bench.client.KafkaLibrary;
import io.millrace.bench.client.Library;
import io.millrace.bench.client.MillraceLibrary;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Distribution;
import io.millrace.bench.cluster.Kafka;
import io.millrace.bench.cluster.Millrace;
import io.millrace.bench.report.Goals;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs the parts of {@code bench/run zones}, on one product at a time. */
public final class ZoneTrials {
  public enum Part {
    /** The traffic with default clients, and with clients that stay in their racks. */
    CLIENTS,
    /** The traffic, the requests and the delay of a topic with the relay. */
    RELAY,
    /** The delay of another topic beside it. */
    NEIGHBOR
  }

  /**
   * @param length of each run
   * @param runs of each load whose delay is measured
   * @param megabytesPerSecond of the topic with the relay, and of those that it is compared with
   */
  public record Options(
      Set<Part> parts,
      WarmUp warmUp,
      Duration length,
      int runs,
      double megabytesPerSecond,
      Path scratch) {
    public boolean countsBytes() {
      return parts.contains(Part.CLIENTS) || parts.contains(Part.RELAY);
    }

    public boolean needsStore() {
      return parts.contains(Part.RELAY) || parts.contains(Part.NEIGHBOR);
    }
  }

  private interface Trial {
    void run(Measurements measurements) throws Exception;
  }

  private final Options options;
  private final Goals goals;

  /** Takes over the network namespace of this process, which must be new. */
  public ZoneTrials(Options options, Goals goals) throws IOException, InterruptedException {
    this.options = options;
    this.goals = goals;
    Crossings.prepareNetwork();
  }

  /** Measures Kafka's traffic between racks, with its own clients. Byte counts need no warm-up. */
  public void run(Kafka kafka) throws Exception {
    Map<String, String> settings = new HashMap<>(kafka.overrides());
    // Without the selector, consumers read from the leader despite client.rack.
    settings.put(
        "replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector");
    onCluster(
        new Kafka(kafka.classPath(), settings), new KafkaLibrary(), Measurements::withoutRelay);
  }

  /**
   * @param weed the program of SeaweedFS, if {@link Options#needsStore}
   */
  public void run(Millrace millrace, @Nullable Path weed, Path storeScratch) throws Exception {
    try (DistantStore store = weed == null ? null : new DistantStore(weed, storeScratch)) {
      Map<String, String> settings =
          new HashMap<>(Map.of("auto.rebalance.enable", "false", "http.listener", "off"));
      if (store != null) {
        settings.putAll(store.nodeSettings());
      }
      settings.putAll(millrace.overrides());
      onCluster(
          new Millrace(millrace.name(), millrace.launcher(), settings),
          new MillraceLibrary(),
          store == null
              ? Measurements::withoutRelay
              : measurements -> measurements.withRelay(store));
    }
  }

  private void onCluster(Distribution product, Library library, Trial trial) throws Exception {
    System.err.println("Starting " + product.name());
    var nodes = new ZonedNodes(product);
    try (var cluster = new Cluster(nodes, ZonedNodes.RACKS, options.scratch())) {
      List<Integer> nodePorts = new ArrayList<>();
      for (int id = 1; id <= cluster.size(); id++) {
        nodePorts.add(URI.create("//" + cluster.clientAddress(id)).getPort());
        nodePorts.add(cluster.controllerPort(id));
      }
      Crossings.startCounting(nodes.distantPorts(), nodePorts);
      cluster.format();
      cluster.start();
      try {
        trial.run(new Measurements(cluster, nodes, library, options, goals));
      } finally {
        keepLogs(cluster);
      }
    }
  }

  /** The logs say why the relay has paused, and the end of a cluster deletes them. */
  private void keepLogs(Cluster cluster) throws IOException {
    String name = "zones-" + cluster.distribution().name().toLowerCase(Locale.ROOT);
    for (int id = 1; id <= cluster.size(); id++) {
      Path copy = options.scratch().resolve(name + "-" + id + ".log");
      Files.copy(cluster.log(id), copy, StandardCopyOption.REPLACE_EXISTING);
    }
    System.err.println("The nodes' logs are in " + options.scratch().resolve(name + "-*.log"));
  }
}
