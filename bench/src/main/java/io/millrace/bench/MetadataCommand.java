package io.millrace.bench;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.metadata.EtcdStore;
import io.millrace.bench.metadata.MillraceStore;
import io.millrace.bench.metadata.Store;
import io.millrace.bench.metadata.StoreLoad;
import io.millrace.bench.metadata.ZooKeeperStore;
import io.millrace.bench.report.Comparison;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Compares the metadata quorum with ZooKeeper and etcd. */
@Command(
    name = "metadata",
    description = "Measures metadata writes and watches on three nodes, beside ZooKeeper and etcd.",
    footer = {"", "Example:", "  bench/run metadata --etcd /usr/bin/etcd --warm-up 20"})
final class MetadataCommand implements Callable<Integer> {
  @Option(
      names = "--etcd",
      paramLabel = "PROGRAM",
      description = "The etcd program. Without it, only ZooKeeper is compared.")
  @Nullable Path etcd;

  @Mixin Series series;
  @Spec CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    series.check();
    if (etcd != null && !(Files.isRegularFile(etcd) && Files.isExecutable(etcd))) {
      throw new ParameterException(
          spec.commandLine(),
          etcd + " is not a program. On Debian, install etcd-server and name /usr/bin/etcd.");
    }
    var results = new Comparison("Millrace", "the other");
    var millrace = Bench.millrace(Map.of());
    try (Store store = new MillraceStore(new Cluster(millrace, 3, series.out))) {
      var ours = new StoreLoad(store);
      compare(
          "ZooKeeper",
          Math.max(series.warmUp, series.firstWarmUp),
          ours,
          new ZooKeeperStore(series.out),
          results);
      if (etcd != null) {
        compare(
            "etcd", series.warmUp, ours, new EtcdStore(etcd.toAbsolutePath(), series.out), results);
      }
    }
    System.out.print(results.table());
    return 0;
  }

  private void compare(String name, int warming, StoreLoad ours, Store other, Comparison results)
      throws Exception {
    try (other) {
      series.alternate(name, warming, ours::run, new StoreLoad(other)::run, results);
      results.write(series.out);
    }
  }
}
