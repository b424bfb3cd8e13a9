package io.millrace.bench.nodes;

import io.millrace.bench.cluster.Machine;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives brokers small file systems in memory. {@code bench/run} provides a mount namespace, so the
 * file systems end with the benchmark.
 */
final class SmallDisks {
  private final List<File> mounts = new ArrayList<>();

  /** Call this before the brokers start. */
  SmallDisks(LargeCluster cluster, int mebibytes, Path scratch)
      throws IOException, InterruptedException {
    for (int id : cluster.brokers()) {
      // The cluster deletes its own directory, which fails if that directory has a mount point.
      Path mount = Files.createDirectories(scratch.resolve("disk-" + id)).toAbsolutePath();
      mount(mount.toFile(), "size=" + mebibytes + "m");
      Files.createSymbolicLink(cluster.nodes().logDirectory(id), mount);
      mounts.add(mount.toFile());
    }
  }

  /** Takes a size for each broker. */
  void resize(List<Integer> mebibytes) throws IOException, InterruptedException {
    for (int i = 0; i < mounts.size(); i++) {
      mount(mounts.get(i), "remount,size=" + mebibytes.get(i) + "m");
    }
  }

  private static void mount(File directory, String options)
      throws IOException, InterruptedException {
    Machine.run(
        new ProcessBuilder("mount", "-t", "tmpfs", "-o", options, "tmpfs", directory.toString()));
  }

  long totalBytes() {
    return mounts.stream().mapToLong(File::getTotalSpace).sum();
  }

  List<Long> usedPercents() {
    return mounts.stream()
        .map(disk -> 100 - 100 * disk.getUsableSpace() / disk.getTotalSpace())
        .toList();
  }
}
