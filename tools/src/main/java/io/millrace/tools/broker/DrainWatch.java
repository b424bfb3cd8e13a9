package io.millrace.tools.broker;

import io.millrace.client.BrokerInfo;
import io.millrace.client.BrokerInfo.Condition;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Detects a drain that cannot finish by itself. Used by one thread. */
final class DrainWatch {

  /** Partitions are often without a leader for a moment. */
  static final int LOOKS_WITHOUT_LEADER = 30;

  private int stuck;

  /**
   * Records the current state of the broker being drained.
   *
   * @param replicas the number of replicas it still has
   * @param leaderless its partitions that have no leader
   * @return the reason to stop waiting; null to keep waiting
   */
  @Nullable CommandFailure look(BrokerInfo broker, int replicas, List<String> leaderless) {
    String command = "millrace broker drain " + broker.id();
    if (broker.condition() != Condition.DRAINING && broker.condition() != Condition.LOST) {
      return new CommandFailure(
          ExitCode.FAILED,
          "the drain of broker "
              + broker.id()
              + " was stopped, probably by 'millrace broker uncordon'. It still has "
              + partitions(replicas)
              + ".",
          "To start again, run: " + command);
    }
    stuck = leaderless.size() == replicas ? stuck + 1 : 0;
    return stuck < LOOKS_WITHOUT_LEADER
        ? null
        : new CommandFailure(
            ExitCode.FAILED,
            partitions(replicas)
                + " cannot be moved off broker "
                + broker.id()
                + " because they have no leader: "
                + String.join(", ", leaderless.subList(0, Math.min(5, replicas)))
                + (replicas > 5 ? ", ..." : ""),
            "Start the brokers that have their records. The drain then continues. If these brokers"
                + " are lost, see 'millrace leaders elect --help'.");
  }

  private static String partitions(int count) {
    return count == 1 ? "1 partition" : count + " partitions";
  }
}
