package io.millrace.bench.zones;

import io.millrace.bench.WarmUp;
import io.millrace.bench.client.Library;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Machine;
import io.millrace.bench.cluster.ThreadTimes;
import io.millrace.bench.report.Goals;
import io.millrace.bench.zones.RackLoad.Plan;
import io.millrace.bench.zones.RackLoad.Sent;
import io.millrace.bench.zones.ZoneTrials.Options;
import io.millrace.bench.zones.ZoneTrials.Part;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** Runs loads on a cluster in three racks, and adds their figures to the goals. */
final class Measurements {
  private static final double DOLLARS_PER_CROSSING_BYTE = 0.02 / (1 << 30);
  private static final String BYTES = "bytes between racks per byte";
  private static final Duration WARM_UP_STEP = Duration.ofSeconds(4);
  private static final Map<String, String> LARGE_BATCHES =
      Map.of("batch.size", "1000000", "linger.ms", "100", "max.request.size", "4000000");
  private static final Plan DEFAULTS = new Plan("defaults", 3.3, false, Map.of(), Map.of());
  private static final Plan RACK_AWARE = new Plan("rack-aware", 3.3, true, Map.of(), Map.of());

  /** A light load of 300 records a second, on a second topic beside the measured one. */
  private static final Plan NEIGHBOR =
      new Plan(
          "neighbor", 300e-6 * RackLoad.RECORD_BYTES, true, Map.of(), Map.of("linger.ms", "0"));

  private final Cluster cluster;
  private final ZonedNodes nodes;
  private final Library library;
  private final Options options;
  private final Goals goals;
  private final Plan direct;
  private final Plan relayed;

  Measurements(Cluster cluster, ZonedNodes nodes, Library library, Options options, Goals goals) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.library = library;
    this.options = options;
    this.goals = goals;
    double rate = options.megabytesPerSecond();
    direct = new Plan("direct", rate, true, Map.of(), LARGE_BATCHES);
    relayed = new Plan("relayed", rate, true, Map.of("remote.relay.enable", "true"), LARGE_BATCHES);
  }

  /** Runs what the chosen parts measure on any product. */
  void withoutRelay() throws Exception {
    clients();
    if (options.parts().contains(Part.RELAY)) {
      try (RackLoad load = open(direct)) {
        addBytes("direct", count(load));
      }
    }
  }

  /** Runs all chosen parts. */
  void withRelay(DistantStore store) throws Exception {
    clients();
    try (RackLoad without = open(direct);
        RackLoad with = open(relayed);
        RackLoad neighbor = open(NEIGHBOR)) {
      WarmUp.Step both =
          () -> {
            beside(neighbor, without, WARM_UP_STEP);
            beside(neighbor, with, WARM_UP_STEP);
          };
      options.warmUp().run(nodes.name(), this::jvms, both);
      if (options.parts().contains(Part.RELAY)) {
        relay(without, with, store);
      }
      if (options.parts().contains(Part.NEIGHBOR)) {
        neighbor(neighbor, without, with, store);
      }
    }
  }

  private void clients() throws Exception {
    if (options.parts().contains(Part.CLIENTS)) {
      try (RackLoad load = open(DEFAULTS)) {
        addBytes("default clients", count(load));
      }
      try (RackLoad load = open(RACK_AWARE)) {
        addBytes("rack-aware clients", count(load));
        goals.limit("rack-aware clients: " + BYTES, 2.2);
      }
    }
  }

  /** Runs without the {@code NEIGHBOR} load, because the counters cannot tell topics apart. */
  private void relay(RackLoad without, RackLoad with, DistantStore store) throws Exception {
    var directConditions = new Conditions();
    Counted baseline = count(without);
    addBytes("direct", baseline);
    add("direct: p99 of an acknowledgement, ms", baseline.sent().millisAt(99));
    directConditions.addTo("direct");
    for (int run = 0; run < options.runs(); run++) {
      store.forgetRequests();
      var conditions = new Conditions();
      Counted counted = count(with);
      store.requireRelayed();
      Map<StoreRequest, Long> requests = store.requests();
      long saved = baseline.crossings().total() - counted.crossings().total();

      addBytes("relay", counted);
      goals.limit("relay: " + BYTES, 0.2);
      add(
          "relay: cost of the requests, to that of the traffic saved",
          costShare(requests, saved),
          0.25);
      for (StoreRequest kind : StoreRequest.values()) {
        double count = requests.getOrDefault(kind, 0L).doubleValue();
        add("relay: " + kind + " requests/s", count / options.length().toSeconds());
      }
      add("relay: p99 of an acknowledgement, ms", counted.sent().millisAt(99), 1500);
      add("relay: median of an acknowledgement, ms", counted.sent().millisAt(50));
      conditions.addTo("relay");
    }
  }

  private void neighbor(RackLoad neighbor, RackLoad without, RackLoad with, DistantStore store)
      throws Exception {
    for (int run = 0; run < options.runs(); run++) {
      store.forgetRequests();
      double besideRelay;
      double besideDirect;
      // The order alternates, because the speed of a machine drifts.
      if (run % 2 == 0) {
        besideDirect = p99("neighbor of direct", neighbor, without);
        besideRelay = p99("neighbor of relay", neighbor, with);
      } else {
        besideRelay = p99("neighbor of relay", neighbor, with);
        besideDirect = p99("neighbor of direct", neighbor, without);
      }
      store.requireRelayed();
      add("neighbor: p99 beside the relay, to that without", besideRelay / besideDirect, 1.2);
    }
  }

  private RackLoad open(Plan plan) throws Exception {
    return new RackLoad(cluster, nodes, library, plan);
  }

  private record Counted(Sent sent, Crossings crossings) {}

  private Counted count(RackLoad load) throws Exception {
    Machine.settle();
    Crossings.take();
    Sent sent = load.run(options.length());
    return new Counted(sent, Crossings.take());
  }

  private double p99(String name, RackLoad neighbor, RackLoad bulk) throws Exception {
    Machine.settle();
    var conditions = new Conditions();
    double millis = beside(neighbor, bulk, options.length()).millisAt(99);
    add(name + ": p99 of an acknowledgement, ms", millis);
    conditions.addTo(name);
    return millis;
  }

  /** Runs two loads at once, and returns the result of the first. */
  private static Sent beside(RackLoad load, RackLoad other, Duration length) throws Exception {
    var background = new FutureTask<>(() -> other.run(length));
    new Thread(background, "other-load").start();
    try {
      return load.run(length);
    } finally {
      background.get();
    }
  }

  /** Infinite if no traffic was saved. */
  static double costShare(Map<StoreRequest, Long> requests, long savedBytes) {
    double dollars =
        requests.entrySet().stream()
            .mapToDouble(count -> count.getKey().dollarsPerMillion * count.getValue() / 1e6)
            .sum();
    return dollars / (Math.max(0, savedBytes) * DOLLARS_PER_CROSSING_BYTE);
  }

  private void addBytes(String name, Counted counted) {
    double produced = (double) counted.sent().bytes();
    add(name + ": " + BYTES, counted.crossings().total() / produced);
    add(name + ": of these, from clients", counted.crossings().fromClients() / produced);
    add(name + ": of these, to clients", counted.crossings().toClients() / produced);
  }

  private void add(String title, double value, double limit) {
    add(title, value);
    goals.limit(title, limit);
  }

  private void add(String title, double value) {
    System.err.printf("%s, %s: %.3f%n", nodes.name(), title, value);
    goals.add(nodes.name(), title, value);
  }

  private List<ProcessHandle> jvms() {
    return Stream.concat(cluster.processes().stream(), Stream.of(ProcessHandle.current())).toList();
  }

  /** Shows whether the JVMs were warm during a run, and whether the machine had idle CPU time. */
  private final class Conditions {
    private final ThreadTimes threads;
    private final Machine.Counters machine;
    private final double cpuSeconds = cluster.cpuSeconds();

    Conditions() throws IOException {
      threads = ThreadTimes.of(jvms());
      machine = Machine.Counters.now();
    }

    void addTo(String name) throws IOException {
      double used = cluster.cpuSeconds() - cpuSeconds;
      add(name + ": CPU-s of the nodes per second of load", used / options.length().toSeconds());
      add(name + ": compiler %", 100 * ThreadTimes.of(jvms()).compilerShareSince(threads));
      add(name + ": idle CPU %", 100 * Machine.Counters.now().idleShareSince(machine));
    }
  }
}
