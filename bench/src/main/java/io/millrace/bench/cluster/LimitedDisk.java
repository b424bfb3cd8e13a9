package io.millrace.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A disk that the script {@code bench/limited-disk} keeps mounted until it is closed. */
public record LimitedDisk(Process script, String device) {
  /** Divides the limits and the paced loads, for processors that cannot fill the usual disk. */
  public static final int SLOWDOWN =
      Integer.parseInt(System.getenv().getOrDefault("MILLRACE_DISK_SLOWDOWN", "1"));

  private static final int MB_PER_SECOND = 125;
  private static final int OPERATIONS_PER_SECOND = 3000;
  private static final int SECTOR_BYTES = 512;

  static LimitedDisk mount(Path directory) throws IOException {
    Path program = Path.of(System.getProperty("millrace.home"), "bench", "limited-disk");
    Process script =
        new ProcessBuilder(
                program.toString(),
                directory.toString(),
                Integer.toString(Math.ceilDiv(MB_PER_SECOND, SLOWDOWN)),
                Integer.toString(OPERATIONS_PER_SECOND / SLOWDOWN))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String device = script.inputReader().readLine();
    if (device == null) {
      throw new IOException("cannot mount a limited disk; the reason is printed above");
    }
    return new LimitedDisk(script, device);
  }

  void setReadAhead(int kib) throws IOException {
    Files.writeString(Path.of("/sys/block", device, "queue/read_ahead_kb"), Integer.toString(kib));
  }

  DiskCounters counters() throws IOException {
    // Reads, merged reads, sectors and milliseconds, and then the same fields for writes.
    String[] stat = Files.readString(Path.of("/sys/block", device, "stat")).strip().split(" +", -1);
    return new DiskCounters(
        SECTOR_BYTES * Long.parseLong(stat[2]), SECTOR_BYTES * Long.parseLong(stat[6]));
  }

  void close() {
    try {
      script.getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    script.onExit().join();
  }
}
