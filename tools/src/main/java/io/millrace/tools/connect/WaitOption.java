package io.millrace.tools.connect;

import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.ConnectorStatus;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.List;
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

  @Option(
      names = "--wait-s",
      paramLabel = "S",
      description =
          "How many seconds to wait for the tasks; 0 returns at once. Default: ${DEFAULT-VALUE}.")
  private long seconds = 60;

  private Optional<ConnectorStatus> last = Optional.empty();
  private long changedAt;

  /** Waits for the wanted state, prints the result, and returns the exit code. */
  int await(ConnectApi api, String name, String wanted, Console console)
      throws InterruptedException {
    if (seconds <= 0) {
      return ExitCode.OK;
    }
    Polling.until(seconds, () -> hasSettled(api, name, wanted));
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
