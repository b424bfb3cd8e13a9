package io.millrace.client.cluster;

/** Lets a thread clean up after it was interrupted. */
public final class Interrupts {
  private Interrupts() {}

  /** Runs the code without the thread's interrupt status, and restores that afterwards. */
  public static void suspendFor(Runnable code) {
    boolean interrupted = Thread.interrupted();
    try {
      code.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
