package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Distribution;
import io.millrace.bench.report.Figure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * The memory of nodes without clients.
 *
 * @param watched the distribution that serves a metrics scrape and the overview page before it is
 *     measured
 */
public record IdleMemory(Distribution watched) implements Workload {
  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws IOException {
    if (cluster.distribution().equals(watched)) {
      Watched.refresh(cluster);
    }
    return List.of(Figure.cost("resident MB after scrapes and pages", cluster.residentMegabytes()));
  }

  @Override
  public boolean needsWarmUp() {
    return false;
  }
}
