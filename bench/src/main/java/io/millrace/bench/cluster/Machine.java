package io.millrace.bench.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/** The CPU, the disks and the page cache of the whole machine. */
public final class Machine {
  private static final long RESERVED_BYTES = 4L << 30;
  private static final double QUIET_IDLE_SHARE = 0.7;
  private static final int QUIET_SAMPLE_MILLIS = 100;
  private static final int QUIET_SAMPLES = 15;

  /** Totals since the machine started. A CPU that waits for a disk counts as idle. */
  public record Counters(long ticks, long idleTicks, long bytesRead, long bytesWritten) {
    public static Counters now() throws IOException {
      // user, nice, system, idle, iowait, irq, softirq, steal
      long[] cpu = numbers("/proc/stat", "cpu");
      return new Counters(
          Arrays.stream(cpu, 0, 8).sum(),
          cpu[3] + cpu[4],
          1024 * numbers("/proc/vmstat", "pgpgin")[0],
          1024 * numbers("/proc/vmstat", "pgpgout")[0]);
    }

    public double idleShareSince(Counters earlier) {
      return (double) (idleTicks - earlier.idleTicks) / Math.max(1, ticks - earlier.ticks);
    }
  }

  private Machine() {}

  /** Writes the page cache to the disks. */
  public static void sync() throws IOException, InterruptedException {
    run(new ProcessBuilder("sync"));
  }

  /**
   * Lets earlier work end. Otherwise one broker's flushes would wait for what the other has left in
   * the page cache, and its threads for the other's compiler.
   */
  public static void settle() throws IOException, InterruptedException {
    sync();
    for (int i = 0; i < QUIET_SAMPLES; i++) {
      Counters before = Counters.now();
      Thread.sleep(QUIET_SAMPLE_MILLIS);
      if (Counters.now().idleShareSince(before) >= QUIET_IDLE_SHARE) {
        return;
      }
    }
  }

  /** Drops the flushed pages of this one file from the page cache. */
  public static void evict(Path file) throws IOException, InterruptedException {
    run(new ProcessBuilder("dd", "if=" + file, "iflag=nocache", "count=0"));
  }

  /** Fails unless the directory's disk can take this many bytes and keep a reserve. */
  public static void requireRoom(Path directory, long bytes) throws IOException {
    long free = directory.toFile().getUsableSpace();
    if (free < bytes + RESERVED_BYTES) {
      throw new IOException(
          "the disk has %d MB free, but %d are needed. Use a smaller load, or --out on a larger disk"
              .formatted(free / 1_000_000, (bytes + RESERVED_BYTES) / 1_000_000));
    }
  }

  /** Returns the output of a program that must succeed. */
  public static String run(ProcessBuilder command) throws IOException, InterruptedException {
    Process tool = command.redirectErrorStream(true).start();
    String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (tool.waitFor() != 0) {
      throw new IOException(command.command().get(0) + " failed: " + output);
    }
    return output;
  }

  /** The numbers of the line that begins with this name, in a file of {@code /proc}. */
  public static long[] numbers(String file, String name) throws IOException {
    for (String line : Files.readAllLines(Path.of(file))) {
      if (line.startsWith(name + " ")) {
        return Stream.of(line.split(" +")).skip(1).mapToLong(Long::parseLong).toArray();
      }
    }
    throw new IOException(file + " has no line " + name);
  }
}
