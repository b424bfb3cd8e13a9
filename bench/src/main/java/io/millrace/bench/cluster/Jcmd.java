package io.millrace.bench.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Asks another JVM about its memory. */
public final class Jcmd {
  private static final Pattern HEAP_TOTAL = Pattern.compile("Total\\s+\\d+\\s+(\\d+)");
  private static final Pattern DIRECT =
      Pattern.compile("Other \\(reserved=\\d+KB, committed=(\\d+)KB");

  private final String output;

  private Jcmd(String output) {
    this.output = output;
  }

  /** Causes a full collection in that JVM. */
  public static Jcmd inspect(long pid) throws IOException, InterruptedException {
    return new Jcmd(
        Machine.run(
            new ProcessBuilder(
                "timeout",
                "180",
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-Dsun.tools.attach.attachTimeout=120000",
                Long.toString(pid),
                "GC.class_histogram\nVM.native_memory summary")));
  }

  /** The class histogram, and the summary of native memory. */
  public String output() {
    return output;
  }

  public long liveHeapBytes() throws IOException {
    return find(HEAP_TOTAL, "heap");
  }

  /** Needs native memory tracking, because Netty can allocate past the JVM's own counter. */
  public long directBytes() throws IOException {
    return 1024 * find(DIRECT, "direct memory");
  }

  private long find(Pattern pattern, String what) throws IOException {
    var number = pattern.matcher(output);
    if (!number.find()) {
      throw new IOException("jcmd did not report the %s: %.500s".formatted(what, output));
    }
    return Long.parseLong(number.group(1));
  }
}
