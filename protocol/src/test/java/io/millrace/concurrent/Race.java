package io.millrace.concurrent;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs two actors on two processors against several hundred thousand fresh states, as jcstress
 * does, to find missing fences. A failure proves a bug; success proves nothing.
 *
 * <p>The code must be compiled as it is in production, but the test JVMs are tuned for fast
 * startup; hence {@link #inVmOfItsOwn}.
 */
public final class Race {

  private static final int STATES = 2_000;

  private Race() {}

  /**
   * Runs the {@code main} of a class, which calls {@link #run}, with the optimizing compiler and
   * randomized instruction scheduling.
   */
  public static void inVmOfItsOwn(Class<?> program) {
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-ea",
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:+StressLCM",
            "-XX:+StressGCM",
            "-Dmillrace.effort=" + Interleavings.EFFORT,
            "-cp",
            System.getProperty("java.class.path"),
            program.getName());
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new AssertionError(said);
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException("cannot run " + program, e);
    }
  }

  /**
   * @param rounds the number of passes over two thousand states
   * @param verdict checks each state when both actors are done; throws when it is wrong
   */
  public static <S> void run(
      int rounds,
      Supplier<S> fresh,
      Consumer<S> first,
      Consumer<S> second,
      Consumer<? super S> verdict) {
    List<S> states = new ArrayList<>(STATES);
    for (int round = 0; round < rounds * Interleavings.EFFORT; round++) {
      states.clear();
      for (int i = 0; i < STATES; i++) {
        states.add(fresh.get());
      }
      AtomicInteger firstAt = new AtomicInteger();
      AtomicInteger secondAt = new AtomicInteger();
      Interleavings.inParallel(
          () -> act(states, first, firstAt, secondAt, 0),
          () -> act(states, second, secondAt, firstAt, 1));
      states.forEach(verdict);
    }
  }

  /** Both actors start on each state at the same time, with a small offset that varies. */
  @SuppressWarnings("ThreadPriorityCheck") // yields only while the other is not on a processor
  private static <S> void act(
      List<S> states, Consumer<S> actor, AtomicInteger mine, AtomicInteger other, int side) {
    try {
      for (int i = 0; i < states.size(); i++) {
        mine.set(i + 1);
        for (int spins = 0; other.get() <= i; spins++) {
          if (spins < 200) {
            Thread.onSpinWait();
          } else {
            Thread.yield();
          }
        }
        for (int late = side == i % 2 ? i / 2 % 16 : 0; late > 0; late--) {
          Thread.onSpinWait();
        }
        actor.accept(states.get(i));
      }
    } finally {
      mine.set(Integer.MAX_VALUE); // so the other does not wait after a failure
    }
  }
}
