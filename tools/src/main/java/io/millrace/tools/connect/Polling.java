package io.millrace.tools.connect;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits for another process. */
final class Polling {
  private Polling() {}

  /** Returns false if the time ran out. */
  static boolean until(long seconds, BooleanSupplier condition) throws InterruptedException {
    long started = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - started > TimeUnit.SECONDS.toNanos(seconds)) {
        return false;
      }
      Thread.sleep(100);
    }
    return true;
  }
}
