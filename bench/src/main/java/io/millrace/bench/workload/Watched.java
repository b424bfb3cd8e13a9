package io.millrace.bench.workload;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.WebConsole;
import io.millrace.bench.report.Figure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Runs a workload while the node is scraped and its overview page is open. */
public record Watched(Workload workload) implements Workload {
  private static final int INTERVAL_SECONDS = 5;

  /** One scrape, and the requests with which the page refreshes itself. */
  public static void refresh(Cluster cluster) throws IOException {
    WebConsole console = WebConsole.of(cluster);
    for (String path :
        List.of("/metrics", "/api/v1/cluster", "/api/v1/history", "/api/v1/decisions")) {
      console.get(path);
    }
  }

  @Override
  public List<Figure> run(Cluster cluster, Duration length) throws Exception {
    CountDownLatch ended = new CountDownLatch(1);
    ExecutorService thread = Executors.newSingleThreadExecutor();
    Future<?> watcher =
        thread.submit(
            () -> {
              do {
                refresh(cluster);
              } while (!ended.await(INTERVAL_SECONDS, TimeUnit.SECONDS));
              return true;
            });
    try {
      return workload.run(cluster, length);
    } finally {
      ended.countDown();
      thread.shutdown();
      watcher.get();
    }
  }
}
