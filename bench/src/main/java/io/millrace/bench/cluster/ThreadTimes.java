package io.millrace.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The CPU time that each thread of some processes had used at one moment. */
public final class ThreadTimes {
  /**
   * The place of the user time in a stat file, counted after the name. The system time follows it.
   */
  private static final int USER_TIME = 11;

  private static final double TICKS_PER_SECOND = 100;

  private record Use(String name, long ticks) {
    boolean compiles() {
      return name.contains(" CompilerThre");
    }
  }

  private final Map<Path, Use> byThread = new HashMap<>();

  private ThreadTimes() {}

  public static ThreadTimes of(List<ProcessHandle> processes) throws IOException {
    var times = new ThreadTimes();
    for (ProcessHandle node : processes) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/" + node.pid() + "/task"))) {
        threads.forEach(times::read);
      }
    }
    return times;
  }

  private void read(Path thread) {
    try {
      String stat = Files.readString(thread.resolve("stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      long ticks = Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[USER_TIME + 1]);
      String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
      byThread.put(thread, new Use(name, ticks));
    } catch (IOException ended) {
      // The thread has ended since it was listed.
    }
  }

  /** The share of the CPU time since an earlier moment that went to JIT compilers. */
  public double compilerShareSince(ThreadTimes earlier) {
    long all = 0;
    long compiling = 0;
    for (Use use : since(earlier)) {
      all += use.ticks();
      compiling += use.compiles() ? use.ticks() : 0;
    }
    return (double) compiling / Math.max(1, all);
  }

  /**
   * The CPU time of the busiest thread since an earlier moment, apart from JIT compilers.
   *
   * @param names a regular expression; Linux keeps the first 15 characters of a thread's name
   */
  public double mostSecondsSince(ThreadTimes earlier, String names) {
    return since(earlier).stream()
        .filter(use -> !use.compiles() && use.name().matches(names))
        .mapToDouble(use -> use.ticks() / TICKS_PER_SECOND)
        .max()
        .orElseThrow(() -> new IllegalStateException("no thread has a name like " + names));
  }

  private List<Use> since(ThreadTimes earlier) {
    List<Use> uses = new ArrayList<>();
    byThread.forEach(
        (thread, now) -> {
          Use before = earlier.byThread.get(thread);
          uses.add(new Use(now.name(), now.ticks() - (before == null ? 0 : before.ticks())));
        });
    return uses;
  }
}
