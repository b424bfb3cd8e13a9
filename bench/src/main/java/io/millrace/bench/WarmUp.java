package io.millrace.bench;

import io.millrace.bench.cluster.ThreadTimes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/**
 * Repeats a load until the JIT compiler takes less than a tenth of the CPU time of some JVMs. On
 * few cores that takes minutes, and a benchmark that begins earlier measures the compiler.
 *
 * @param least how long the load runs in any case
 * @param most when to stop waiting for the compiler
 */
public record WarmUp(Duration least, Duration most) {
  private static final double WARM_SHARE = 0.1;

  /** The compiler works in bursts, so its share is taken over this many steps. */
  private static final int WINDOW = 3;

  /**
   * A few seconds of load. It should use new clients, because the JIT deoptimizes code the first
   * time that one connects or disconnects.
   */
  public interface Step {
    void run() throws Exception;
  }

  /** Runs at least one step, and returns the compiler's last share, from 0 to 1. */
  public double run(String name, Supplier<List<ProcessHandle>> jvms, Step step) throws Exception {
    System.err.printf("Warming up %s%n", name);
    long began = System.nanoTime();
    Deque<ThreadTimes> window = new ArrayDeque<>();
    double share;
    Duration elapsed;
    do {
      if (window.size() == WINDOW) {
        window.remove();
      }
      window.add(ThreadTimes.of(jvms.get()));
      step.run();
      share = ThreadTimes.of(jvms.get()).compilerShareSince(window.element());
      elapsed = Duration.ofNanos(System.nanoTime() - began);
      System.err.printf(
          "%s has warmed up for %d s, compiler: %.0f %%%n", name, elapsed.toSeconds(), 100 * share);
    } while (!isOver(elapsed, share));
    if (share >= WARM_SHARE) {
      System.err.printf("%s is not warm yet. Allow a longer warm-up; see --help.%n", name);
    }
    return share;
  }

  boolean isOver(Duration elapsed, double compilerShare) {
    return elapsed.compareTo(least) >= 0
        && (compilerShare < WARM_SHARE || elapsed.compareTo(most) >= 0);
  }
}
