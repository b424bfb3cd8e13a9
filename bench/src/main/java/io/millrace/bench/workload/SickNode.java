package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Wait;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/** Measures producer latency while one node freezes or stalls repeatedly. */
public enum SickNode implements Workload {
  /** The maximum latency when a follower freezes that is not the active controller. */
  FROZEN_FOLLOWER,

  /** The maximum latency when the frozen follower is also the active controller. */
  FROZEN_CONTROLLER,

  /** The p99 latency after 20 s in which a node was paused for 400 of every 500 ms. */
  STUTTER;

  private static final int RECORDS_PER_SECOND = 200;
  private static final Duration LEAD_IN = Duration.ofSeconds(11);
  private static final Duration STUTTER_BEFORE = Duration.ofSeconds(20);

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    int controller =
        cluster.clients().admin().describeMetadataQuorum().quorumInfo().get().leaderId();
    int sick = this == FROZEN_CONTROLLER ? controller : controller % cluster.size() + 1;
    String topic = createTopic(cluster, sick);
    Figure figure;
    try (var load = new SteadyLoad(cluster, topic, RECORDS_PER_SECOND)) {
      Thread.sleep(LEAD_IN.toMillis());
      if (this == STUTTER) {
        stutter(cluster, sick, STUTTER_BEFORE);
        load.forgetDelays();
        stutter(cluster, sick, length);
        figure = Figure.cost("p99 ms", load.millisAt(99));
      } else {
        load.forgetDelays();
        signal(cluster, sick, "STOP");
        load.reachAllPartitions();
        figure = Figure.cost("longest delay, ms", load.millisAt(100));
      }
    }
    // Restart the node, so that the cluster does not treat it as slow in the next run.
    signal(cluster, sick, "CONT");
    cluster.stop(sick);
    cluster.launch(sick);
    cluster.awaitNodes();
    Wait.until(
        "all replicas to be in sync",
        () ->
            cluster.clients().describe(topic).stream()
                .allMatch(partition -> partition.isr().size() == cluster.size()));
    return List.of(figure);
  }

  @Override
  public boolean restartsNodes() {
    return true;
  }

  /**
   * Creates the topic. A stuttering node leads its share of the partitions, and a frozen one leads
   * none.
   */
  private String createTopic(Cluster cluster, int sick) throws Exception {
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    for (int partition = 0; partition < Produce.PARTITIONS; partition++) {
      List<Integer> nodes = new ArrayList<>();
      for (int i = 0; i < cluster.size(); i++) {
        nodes.add((partition + i) % cluster.size() + 1);
      }
      if (this != STUTTER && nodes.get(0) == sick) {
        Collections.rotate(nodes, -1);
      }
      replicas.put(partition, nodes);
    }
    String topic = "sick-" + System.nanoTime();
    cluster.clients().admin().createTopics(List.of(new NewTopic(topic, replicas))).all().get();
    return topic;
  }

  private static void stutter(Cluster cluster, int node, Duration length) throws Exception {
    for (long end = System.nanoTime() + length.toNanos(); System.nanoTime() - end < 0; ) {
      signal(cluster, node, "STOP");
      Thread.sleep(400);
      signal(cluster, node, "CONT");
      Thread.sleep(100);
    }
  }

  private static void signal(Cluster cluster, int node, String name) throws Exception {
    String pid = Long.toString(cluster.process(node).pid());
    if (new ProcessBuilder("kill", "-" + name, pid).inheritIO().start().waitFor() != 0) {
      throw new IllegalStateException("cannot send SIG" + name + " to node " + node);
    }
  }
}
