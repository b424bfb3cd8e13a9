package io.millrace.bench;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Distribution;
import io.millrace.bench.cluster.Millrace;
import io.millrace.bench.report.Comparison;
import io.millrace.bench.report.Figure;
import io.millrace.bench.workload.TieredTopic;
import io.millrace.s3.FaultyProxy;
import io.millrace.s3.SeaweedFs;
import io.millrace.store.Bucket;
import io.millrace.store.BucketAddress;
import io.millrace.store.ListedObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;

/** Starts the store and two nodes, and runs the comparisons of {@link TieredCommand}. */
record TieredTrials(Series series, int historyMib, int delayMs) {
  private static final int DOWNLOAD_THREADS = 8;
  private static final String PREFIX = "bench";

  enum Subject {
    READ,
    LATENCY,
    JOIN
  }

  private record TieredNodes(Millrace plain) implements Distribution {
    @Override
    public String name() {
      return plain.name();
    }

    @Override
    public Map<String, String> settings(int nodes) {
      return plain.settings(nodes);
    }

    @Override
    public ProcessBuilder command(Path config) {
      ProcessBuilder process = plain.command(config);
      process.environment().putAll(SeaweedFs.ENVIRONMENT);
      return process;
    }
  }

  Comparison run(Path weed, List<Subject> subjects) throws Exception {
    var results = new Comparison("Tiered", "Baseline");
    try (var server = new SeaweedFs(weed, series.out);
        var proxy = new FaultyProxy(server.port());
        var cluster = new Cluster(nodes(SeaweedFs.address(PREFIX, proxy.port())), 2, series.out)) {
      proxy.delay(delayMs);
      cluster.format();
      cluster.start();
      long requests = proxy.requests();
      TieredTopic history =
          TieredTopic.create(cluster.clients(), "long", true, 64).withHistory(historyMib);
      System.out.printf(
          "Requests per GiB written: %d%n", (proxy.requests() - requests) * 1024 / historyMib);
      for (Subject subject : EnumSet.copyOf(subjects)) {
        switch (subject) {
          case READ -> read(history, proxy, results);
          case LATENCY -> latency(cluster, results);
          case JOIN -> join(cluster, history, results);
        }
        results.write(series.out);
      }
    }
    return results;
  }

  private static Distribution nodes(BucketAddress store) {
    return new TieredNodes(
        new Millrace(
            "Millrace",
            Bench.home().resolve("millrace"),
            Map.of(
                "remote.storage.url",
                store.url().toString(),
                "remote.storage.endpoint",
                store.endpoint(),
                "log.retention.check.interval.ms",
                "500",
                "auto.rebalance.enable",
                "false",
                "min.insync.replicas",
                "1",
                "http.listener",
                "off")));
  }

  private void read(TieredTopic history, FaultyProxy proxy, Comparison results) throws Exception {
    try (Bucket bucket = SeaweedFs.address(PREFIX, proxy.port()).open()) {
      List<ListedObject> segments =
          bucket.listAll("topics/").stream()
              .filter(object -> object.key().endsWith(".log"))
              .toList();
      series.alternate(
          "cold read, beside a download in ranges of 4 MiB",
          series.warmUp,
          length -> passes(length, proxy, history::readHistory),
          length -> passes(length, proxy, () -> download(bucket, segments, 4 << 20)),
          results);
      series.alternate(
          "cold read, beside a download in ranges of 8 MiB",
          0,
          length -> passes(length, proxy, history::readHistory),
          length -> passes(length, proxy, () -> download(bucket, segments, 8 << 20)),
          results);
    }
  }

  private static List<Figure> passes(Duration length, FaultyProxy proxy, Callable<Long> pass)
      throws Exception {
    long requests = proxy.requests();
    long began = System.nanoTime();
    double bytes = 0;
    while (System.nanoTime() - began < length.toNanos()) {
      bytes += pass.call().doubleValue();
    }
    return List.of(
        Figure.rate("MB/s", bytes * 1e3 / (System.nanoTime() - began)),
        Figure.cost("requests per GiB", (proxy.requests() - requests) / (bytes / (1 << 30))));
  }

  private static long download(Bucket bucket, List<ListedObject> objects, int rangeBytes)
      throws Exception {
    List<Callable<Integer>> ranges = new ArrayList<>();
    for (ListedObject object : objects) {
      LongStream.iterate(0, position -> position < object.size(), position -> position + rangeBytes)
          .forEach(
              position ->
                  ranges.add(
                      () ->
                          bucket
                              .get(
                                  object.key(),
                                  position,
                                  (int) Math.min(rangeBytes, object.size() - position))
                              .remaining()));
    }
    ExecutorService threads = Executors.newFixedThreadPool(DOWNLOAD_THREADS);
    try {
      long bytes = 0;
      for (Future<Integer> range : threads.invokeAll(ranges)) {
        bytes += range.get();
      }
      return bytes;
    } finally {
      threads.shutdownNow();
    }
  }

  /**
   * Compares producer latency with and without tiering. Segments are small, so that every run
   * includes uploads.
   */
  private void latency(Cluster cluster, Comparison results) throws Exception {
    TieredTopic tiered = TieredTopic.create(cluster.clients(), "tiered", true, 4);
    TieredTopic local = TieredTopic.create(cluster.clients(), "local", false, 4);
    series.alternate(
        "steady producer, beside no tiering",
        series.warmUp,
        tiered::produceSteadily,
        local::produceSteadily,
        results);
  }

  private void join(Cluster cluster, TieredTopic history, Comparison results) throws Exception {
    TieredTopic tenth =
        TieredTopic.create(cluster.clients(), "short", true, 64).withHistory(historyMib / 10);
    series.alternate(
        "new replica, beside a tenth of the history",
        1,
        length -> history.addReplica(),
        length -> tenth.addReplica(),
        results);
  }
}
