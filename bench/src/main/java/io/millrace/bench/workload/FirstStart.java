package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.report.Figure;
import java.time.Duration;
import java.util.List;

/**
 * From the start of a new cluster to its first acknowledged record. Formatting Kafka's directories
 * is not counted.
 */
public final class FirstStart implements Workload {
  @Override
  public List<Figure> run(Cluster template, Duration length) throws Exception {
    try (var cluster =
        new Cluster(template.distribution(), template.size(), template.directory())) {
      cluster.format();
      Meter meter = new Meter(cluster);
      cluster.start();
      cluster.clients().createOnce("first", 1, cluster.size());
      new Produce(100).send(cluster, "first", sent -> sent == 0);
      return List.of(
          Figure.cost("to the first record, s", meter.seconds()),
          Figure.cost("resident MB", cluster.residentMegabytes()));
    }
  }

  @Override
  public boolean restartsNodes() {
    return true;
  }
}
