package io.millrace.bench.workload;

import io.millrace.bench.cluster.Clients;
import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Wait;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.List;

/**
 * The longest delay of a record when a leader ends, and the time that the node then needs to be in
 * sync again.
 */
public enum Failover implements Workload {
  KILL,
  STOP;

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    Clients clients = cluster.clients();
    try (var load = new SteadyLoad(cluster, 500)) {
      int leader = clients.describe(SteadyLoad.TOPIC).get(0).leader().id();
      if (this == KILL) {
        cluster.kill(leader);
      } else {
        cluster.stop(leader);
      }
      load.reachAllPartitions();
      Figure delay = Figure.cost("longest delay, ms", load.millisAt(100));

      cluster.launch(leader);
      Meter meter = new Meter(cluster);
      cluster.awaitNodes();
      Wait.until(
          "all replicas to be in sync",
          () ->
              clients.describe(SteadyLoad.TOPIC).stream()
                  .allMatch(partition -> partition.isr().size() == cluster.size()));
      return List.of(delay, Figure.cost("from restart to in sync, s", meter.seconds()));
    }
  }

  @Override
  public boolean restartsNodes() {
    return true;
  }
}
