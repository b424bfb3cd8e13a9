package io.millrace.bench.growth;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Wait;
import io.millrace.client.Admin;
import io.millrace.health.HealthReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Restarts and kills nodes one at a time, and asks the cluster whether it has recovered. */
final class Restarts implements AutoCloseable {
  private static final Duration DOWNTIME = Duration.ofSeconds(10);
  private static final long POLL_MILLIS = 2000;

  private final Cluster cluster;
  private final Report report;
  private final Admin admin;
  private HealthReport health = new HealthReport(List.of());
  private int restarts;
  private int kills;

  Restarts(Cluster cluster, Report report) {
    this.cluster = cluster;
    this.report = report;
    this.admin = Admin.builder().properties(cluster.clients().with(Map.of())).build();
  }

  void roll(List<Integer> nodes) throws Exception {
    for (int node : nodes) {
      cluster.stop(node);
      restarts++;
      bringBack(node);
    }
  }

  void kill(int node) throws Exception {
    cluster.kill(node);
    kills++;
    Thread.sleep(DOWNTIME);
    bringBack(node);
  }

  private void bringBack(int node) throws Exception {
    report.keepLog(cluster, node, "until-restart-%03d".formatted(restarts + kills));
    cluster.launch(node);
    cluster.awaitNodes();
    if (!awaitHealth(found -> !found.hasFaults())) {
      throw new IllegalStateException(
          "the cluster has not recovered after node %d came back: %s".formatted(node, findings()));
    }
    if (health.status() != HealthReport.Status.HEALTHY) {
      report.note(
          cluster.distribution(), "after node %d came back: %s".formatted(node, findings()));
    }
  }

  /** Warnings count too, but they have a few minutes to end by themselves. */
  void judgeHealth() throws Exception {
    report.goal(
        cluster.distribution(),
        awaitHealth(found -> found.status() == HealthReport.Status.HEALTHY),
        "after %d restarts and %d kills, the cluster is %s; findings: %s"
            .formatted(restarts, kills, health.status().label(), findings()));
  }

  private boolean awaitHealth(Predicate<HealthReport> isEnough) throws Exception {
    try {
      Wait.until(
          "the cluster to recover",
          POLL_MILLIS,
          () -> {
            cluster.requireRunning();
            health = admin.describeHealth().get();
            return isEnough.test(health);
          });
      return true;
    } catch (IllegalStateException tooLate) {
      if (tooLate.getCause() != null) {
        report.note(cluster.distribution(), "a health check has failed: " + tooLate.getCause());
      }
      return false;
    }
  }

  private List<String> findings() {
    return health.findings().stream()
        .map(finding -> finding.kind().check() + ": " + finding.cause())
        .toList();
  }

  @Override
  public void close() {
    admin.close();
  }
}
