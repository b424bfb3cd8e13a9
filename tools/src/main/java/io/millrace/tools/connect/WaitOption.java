package io.millrace.tools.connect;

import io.millrace.connect.ConnectFailure;
import io.millrace.connect.api.ConfigCheck;
import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.ConnectorStatus;
import io.millrace.connect.api.Position;
import io.millrace.connect.api.Presets;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.Polling;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** Waits until a change has reached the tasks of a connector, and reports their state. */
final class WaitOption {
  /**
   * How long a state must last before it is reported. Connect does not say which config a status
   * belongs to, and many tasks fail at their first record.
   */
  private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A long snapshot is not awaited. */
  private static final long FIRST_RECORDS_SECONDS = 30;

  @Option(
      names = "--wait-s",
      paramLabel = "S",
      description =
          "How many seconds to wait for the tasks; 0 returns at once. Default: ${DEFAULT-VALUE}.")
  private long seconds = 60;

  private Optional<ConnectorStatus> last = Optional.empty();
  private long changedAt;
  private long spentSeconds;
  private long askedAt = System.nanoTime();

  /** If a new connector has something to read, waits until it has committed that or failed. */
  void awaitFirstRecords(ConnectApi api, String name, Map<String, String> config)
      throws InterruptedException {
    if (seconds > 0
        && (Presets.POSTGRES.equals(config.get(ConfigCheck.CLASS)) || api.hasRecords(config))) {
      long started = System.nanoTime();
      Polling.until(
          Math.min(seconds, FIRST_RECORDS_SECONDS),
          () ->
              hasSettled(api, name, "RUNNING")
                  && (last.orElseThrow().state().equals("FAILED") || hasCommitted(api, name)));
      spentSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - started);
    }
  }

  /** Asks once a second, because the worker starts new clients for each answer. */
  private boolean hasCommitted(ConnectApi api, String name) {
    if (System.nanoTime() - askedAt < TimeUnit.SECONDS.toNanos(1)) {
      return false;
    }
    askedAt = System.nanoTime();
    try {
      Position position = api.position(name);
      return !position.offsets().isEmpty() && !position.isInSnapshot();
    } catch (ConnectFailure notYet) {
      return false;
    }
  }

  /** Waits for the wanted state, prints the result, and returns the exit code. */
  int await(ConnectApi api, String name, String wanted, Console console)
      throws InterruptedException {
    if (seconds <= 0) {
      return ExitCode.OK;
    }
    Polling.until(seconds - spentSeconds, () -> hasSettled(api, name, wanted));
    ConnectorStatus status =
        last.orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.NOT_HEALTHY,
                    "no worker has started " + name + " after " + seconds + " s",
                    "To see why: millrace connect status"));
    if (console.json()) {
      console.printJson(StatusText.json(status));
    }
    console.say(
        name
            + ": "
            + status.state()
            + ", "
            + status.runningTasks()
            + " of "
            + status.tasks().size()
            + " tasks running.");
    StatusText.reportFailures(List.of(status), console);
    return status.state().equals(wanted) ? ExitCode.OK : ExitCode.NOT_HEALTHY;
  }

  private boolean hasSettled(ConnectApi api, String name, String wanted) {
    boolean isBusy = api.healthProblem().isPresent();
    Optional<ConnectorStatus> status = api.status(name);
    if (isBusy || !status.equals(last)) {
      last = status;
      changedAt = System.nanoTime();
    }
    if (status.isEmpty()) {
      return false;
    }
    if (wanted.equals("RUNNING") || status.get().state().equals("FAILED")) {
      return Set.of("RUNNING", "FAILED").contains(status.get().state())
          && System.nanoTime() - changedAt > STABLE_NANOS;
    }
    return status.get().parts().allMatch(part -> part.state().equals(wanted));
  }

  /** The state that a connector should keep through a change. */
  static String targetOf(ConnectApi api, String name) {
    return api.status(name)
        .map(status -> status.connector().state())
        .filter(Set.of("PAUSED", "STOPPED")::contains)
        .orElse("RUNNING");
  }
}
