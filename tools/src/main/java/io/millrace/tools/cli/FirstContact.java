package io.millrace.tools.cli;

import io.millrace.client.ClientConfig;
import io.millrace.protocol.network.Dialer;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a bootstrap server accepts connections before a command starts. The client library
 * keeps retrying because its broker may be restarting, but a user who mistyped a port should see an
 * error at once.
 */
final class FirstContact {

  /** After this time without an answer, the command prints what it is waiting for. */
  static final long NOTICE_MS = 1_000;

  private FirstContact() {}

  /** The result for one address; a null failure means that it accepts connections. */
  private record Outcome(String address, @Nullable String failure) {}

  /**
   * Returns the first address that accepts a connection.
   *
   * @throws CommandFailure if none does: at once if all refuse, otherwise after the timeout
   */
  static String require(List<String> addresses, int timeoutMs, PrintWriter err) {
    BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();
    for (String address : addresses) {
      String host = ClientConfig.hostOf(address);
      int port = ClientConfig.portOf(address);
      Thread attempt =
          new Thread(
              () -> outcomes.add(new Outcome(address, connect(host, port, timeoutMs))),
              "first-contact-" + address);
      attempt.setDaemon(true);
      attempt.start();
    }
    long start = System.nanoTime();
    boolean told = false;
    List<String> failures = new ArrayList<>();
    while (failures.size() < addresses.size()) {
      long passedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
      long waitMs = (told || timeoutMs <= NOTICE_MS ? timeoutMs : NOTICE_MS) - passedMs;
      Outcome outcome = poll(outcomes, waitMs);
      if (outcome == null) {
        if (told || timeoutMs <= NOTICE_MS) {
          failures.add("no answer within " + timeoutMs + " ms");
          break;
        }
        told = true;
        err.println(notice(String.join(",", addresses), timeoutMs));
      } else if (outcome.failure() == null) {
        return outcome.address();
      } else {
        failures.add(outcome.address() + ": " + outcome.failure());
      }
    }
    throw new CommandFailure(
        ExitCode.UNREACHABLE,
        "cannot connect to "
            + String.join(",", addresses)
            + " ("
            + String.join("; ", failures)
            + ")",
        ClusterOptions.hint(String.join(",", addresses)));
  }

  /** What a command prints while it waits for the first answer. */
  static String notice(String addresses, int timeoutMs) {
    return "millrace: no answer yet from "
        + addresses
        + ", retrying for up to "
        + (timeoutMs + 500) / 1_000
        + " s";
  }

  private static @Nullable Outcome poll(BlockingQueue<Outcome> outcomes, long waitMs) {
    try {
      return outcomes.poll(Math.max(0, waitMs), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  /**
   * @return why the connection failed; null if it succeeded
   */
  private static @Nullable String connect(String host, int port, int timeoutMs) {
    try {
      Dialer.findOpenPort(host, port, Duration.ofMillis(timeoutMs));
      return null;
    } catch (SocketTimeoutException e) {
      return "no answer within " + timeoutMs + " ms";
    } catch (ConnectException e) {
      // The kernel's own timeout throws the same exception, but only after more than a minute.
      return timeoutMs <= 60_000 ? "connection refused" : "connection refused or timed out";
    } catch (UnknownHostException e) {
      return "unknown host";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
