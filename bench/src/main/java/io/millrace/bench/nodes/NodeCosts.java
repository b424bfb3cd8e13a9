package io.millrace.bench.nodes;

import static io.millrace.bench.nodes.LargeCluster.REPLICAS;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Counts the CPU time, the messages and the connections of the brokers and of the active
 * controller. Each count is divided by the thousands of replicas in the cluster, so it is the same
 * for all sizes if the cost grows in proportion. Unlike elapsed times, counts hardly depend on how
 * many nodes share a core.
 */
public final class NodeCosts {
  /** Brokers take 15 s to notice that they are idle, and the compiler needs time for a new load. */
  private static final Duration SETTLING = Duration.ofSeconds(20);

  private interface Phase {
    void run() throws Exception;
  }

  private record Counts(String who, double cpuMillis, double messages, double connections) {}

  private record Event(double seconds, Counts brokers, Counts controller) {}

  private final LargeCluster cluster;
  private final Cluster nodes;
  private final CheckedLoad load;
  private final List<Figure> figures = new ArrayList<>();

  public NodeCosts(LargeCluster cluster, CheckedLoad load) {
    this.cluster = cluster;
    this.nodes = cluster.nodes();
    this.load = load;
  }

  /** Creates the topic, starts the load, and loses and restores a rack. The load goes on. */
  public List<Figure> measure(Duration length, Verdicts verdicts) throws Exception {
    event("new partitions", cluster.brokers(), load::createPartitions);
    steadyState("idle", length);
    load.start();
    double usualMillis = steadyState("load", length) / cluster.brokers().size();
    verdicts.review("the first load", List.of());

    // A standby controller goes with the rack, so that the active one can be measured.
    int standby = cluster.activeController() % RackedNodes.RACKS + 1;
    List<Integer> lost = brokersInRackOf(standby, true);
    List<Integer> left = brokersInRackOf(standby, false);
    Event loss = event("lost rack", left, () -> lose(standby, lost));
    // The load goes on, and on a full machine the event lasts much longer.
    double extra = loss.brokers().cpuMillis() - usualMillis * left.size() * loss.seconds();
    add("lost rack", loss.brokers(), "CPU ms beyond the load", extra);
    nodes.launch(standby);
    cluster.start(lost);
    cluster.awaitInSync();
    verdicts.review("the loss and return of a rack", lost);
    return figures;
  }

  private List<Integer> brokersInRackOf(int node, boolean inside) {
    return cluster.brokers().stream()
        .filter(id -> (RackedNodes.rackOf(id) == RackedNodes.rackOf(node)) == inside)
        .toList();
  }

  private void lose(int controller, List<Integer> brokers) throws Exception {
    load.sendTo(cluster.someLedBy(brokers));
    nodes.process(controller).destroyForcibly();
    brokers.forEach(id -> nodes.process(id).destroyForcibly());
    cluster.awaitLeadersAmong(brokersInRackOf(controller, false));
    load.awaitAnswers();
  }

  private Event event(String name, List<Integer> brokers, Phase phase) throws Exception {
    Event event = count(name, brokers, phase);
    for (Counts counts : List.of(event.brokers(), event.controller())) {
      add(name, counts, "CPU ms", counts.cpuMillis());
    }
    figures.add(Figure.cost(name + ", elapsed s", event.seconds()));
    return event;
  }

  /** Returns the milliseconds of CPU time that all brokers take in a second. */
  private double steadyState(String name, Duration length) throws Exception {
    Thread.sleep(SETTLING.toMillis());
    Event state = count(name, cluster.brokers(), () -> Thread.sleep(length.toMillis()));
    for (Counts counts : List.of(state.brokers(), state.controller())) {
      add(name, counts, "CPU ms/s", counts.cpuMillis() / length.toSeconds());
      add(name, counts, "messages/s", counts.messages() / length.toSeconds());
      add(name, counts, "connections", counts.connections());
    }
    return state.brokers().cpuMillis() / length.toSeconds();
  }

  private void add(String phase, Counts counts, String unit, double value) {
    double thousands = REPLICAS * cluster.partitions() / 1000.0;
    figures.add(Figure.cost("%s, %s, %s".formatted(phase, counts.who(), unit), value / thousands));
  }

  private Event count(String name, List<Integer> brokers, Phase phase) throws Exception {
    System.err.printf("%d brokers: %s%n", cluster.brokers().size(), name);
    List<Integer> controller = List.of(cluster.activeController());
    Sockets before = Sockets.now();
    double ofBrokers = -cpuMillis(brokers);
    double ofController = -cpuMillis(controller);
    long began = System.nanoTime();
    phase.run();
    double seconds = (System.nanoTime() - began) / 1e9;
    ofBrokers += cpuMillis(brokers);
    ofController += cpuMillis(controller);
    Sockets after = Sockets.now();
    return new Event(
        seconds,
        counts("brokers", brokers, ofBrokers, before, after),
        counts("controller", controller, ofController, before, after));
  }

  private Counts counts(
      String who, List<Integer> ids, double cpuMillis, Sockets before, Sockets after) {
    Set<Long> pids = ids.stream().map(id -> nodes.process(id).pid()).collect(Collectors.toSet());
    return new Counts(
        who,
        cpuMillis,
        (double) after.messagesSince(before, pids),
        (double) after.connectionsOf(pids));
  }

  private double cpuMillis(List<Integer> ids) {
    return 1000 * ids.stream().mapToDouble(nodes::cpuSeconds).sum();
  }
}
