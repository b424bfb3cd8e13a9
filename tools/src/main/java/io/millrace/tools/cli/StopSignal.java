package io.millrace.tools.cli;

import io.millrace.tools.output.MessageWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Stops a command that runs until Ctrl-C or SIGTERM. A clean stop exits with 0, whichever signal
 * caused it; a stop that fails or takes too long exits with {@link ExitCode#FAILED}.
 *
 * <p>On a signal, the JVM runs shutdown hooks while the main thread continues, and would exit with
 * 128 plus the signal's number. This hook asks the command to stop, waits for it, and ends the
 * process itself. If the command ends without a signal ({@link #exit}), the hook does nothing.
 */
public final class StopSignal {

  private static final AtomicBoolean ENDED_BY_ITSELF = new AtomicBoolean();

  private final CountDownLatch done = new CountDownLatch(1);

  private StopSignal() {}

  /** Ends the process with the exit code of the command. */
  public static void exit(int code) {
    ENDED_BY_ITSELF.set(true);
    System.exit(code);
  }

  /**
   * Installs the hook.
   *
   * @param stop stops the command, or asks it to; called on the hook's thread
   * @param patience how long to wait for {@link #done} after that
   */
  public static StopSignal install(Runnable stop, Duration patience) {
    StopSignal signal = new StopSignal();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> signal.stop(stop, patience), "millrace-stop"));
    return signal;
  }

  /** Reports a clean stop. Any thread. */
  public void done() {
    done.countDown();
  }

  private void stop(Runnable stop, Duration patience) {
    if (ENDED_BY_ITSELF.get() || done.getCount() == 0) {
      return; // the process is already ending, with its own exit code
    }
    boolean isInOrder = false;
    try {
      stop.run();
      isInOrder = done.await(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      MessageWriter.standardError().println("millrace: cannot stop cleanly: " + e);
    }
    Runtime.getRuntime().halt(isInOrder ? ExitCode.OK : ExitCode.FAILED);
  }
}
