package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Needs;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Runs a workload on nodes that each have a {@link Needs#LIMITED_DISK}. */
public record OnLimitedDisk(Workload workload) implements Workload {
  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    return workload.run(cluster, length);
  }

  @Override
  public boolean isSustained() {
    return workload.isSustained();
  }

  @Override
  public Set<Needs> needs() {
    return Set.of(Needs.LIMITED_DISK);
  }
}
