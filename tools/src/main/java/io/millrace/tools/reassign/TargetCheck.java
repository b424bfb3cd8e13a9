package io.millrace.tools.reassign;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.client.LogDirectory;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.output.ByteCount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Checks the brokers that will receive partitions. */
final class TargetCheck {

  private TargetCheck() {}

  /**
   * Reports which of them are down.
   *
   * @param received the bytes that each broker will receive
   * @throws CommandFailure if the partitions do not fit on a broker. A full disk would take all
   *     replicas in its log directory out of service
   */
  static void run(
      ClusterOptions cluster,
      Admin admin,
      Console console,
      ClusterView view,
      Map<Integer, Long> received) {
    List<Integer> down =
        view.brokers().stream()
            .filter(broker -> broker.fenced() && received.containsKey(broker.id()))
            .map(BrokerInfo::id)
            .toList();
    if (!down.isEmpty()) {
      console.say("Moves to brokers that are down will wait for them: " + PlanReport.ids(down));
    }
    Map<Integer, CompletableFuture<List<LogDirectory>>> answers =
        admin.describeLogDirectories(received.keySet().stream().filter(view::isAlive).toList());
    answers.forEach(
        (broker, answer) ->
            checkRoom(
                broker,
                cluster.await(answer.exceptionally(failure -> List.of())),
                received.getOrDefault(broker, 0L)));
  }

  /** Fails if the directories of a broker are known to have less free space than it needs. */
  static void checkRoom(int broker, List<LogDirectory> directories, long needed) {
    long free = free(directories);
    if (free >= 0 && needed > free) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "broker "
              + broker
              + " has "
              + ByteCount.text(free)
              + " of free disk space, but would receive "
              + ByteCount.text(needed),
          "Nothing was moved. Free some space, or move fewer partitions with --topic.");
    }
  }

  /** Free bytes of all file systems; -1 if unknown. */
  private static long free(List<LogDirectory> directories) {
    record FileSystem(long totalBytes, long usableBytes) {}
    List<FileSystem> fileSystems = new ArrayList<>();
    for (LogDirectory directory : directories) {
      FileSystem one = new FileSystem(directory.totalBytes(), directory.usableBytes());
      // Directories with identical sizes share a file system, unless they are on identical new
      // disks.
      boolean mayBeNew = one.usableBytes > one.totalBytes / 10 * 9;
      if (!directory.failed() && (mayBeNew || !fileSystems.contains(one))) {
        fileSystems.add(one);
      }
    }
    return fileSystems.isEmpty() || fileSystems.stream().anyMatch(one -> one.usableBytes < 0)
        ? -1
        : fileSystems.stream().mapToLong(FileSystem::usableBytes).sum();
  }
}
