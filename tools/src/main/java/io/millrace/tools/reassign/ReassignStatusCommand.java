package io.millrace.tools.reassign;

import io.millrace.client.Admin;
import io.millrace.client.PartitionDescription;
import io.millrace.client.PartitionReassignment;
import io.millrace.client.TopicPartition;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.output.ByteCount;
import io.millrace.tools.output.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace reassign status}. */
@Command(
    name = "status",
    description = "Shows the partitions that are being moved, and how much is copied.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace reassign status",
      "  millrace reassign status --wait",
      "  millrace reassign status --why"
    })
final class ReassignStatusCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Option(names = "--wait", description = "Show the progress until all moves have ended.")
  private boolean wait;

  @Option(names = "--why", description = "Show the reason for each move.")
  private boolean why;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      Map<TopicPartition, PartitionReassignment> moving =
          new TreeMap<>(cluster.await(admin.listPartitionReassignments()));
      if (wait && !moving.isEmpty()) {
        new ProgressWatch(cluster, console, admin, moving.keySet()).untilDone();
        moving = Map.of();
      }
      if (moving.isEmpty()) {
        console.say("No partition is being moved.");
        if (console.json()) {
          console.printJson(Map.of("partitions", List.of()));
        }
        return ExitCode.OK;
      }
      List<String> topics = moving.keySet().stream().map(TopicPartition::topic).distinct().toList();
      ClusterView view = ClusterView.read(cluster, admin, topics);
      if (console.json()) {
        console.printJson(json(moving, view));
      } else {
        print(admin, moving, view);
      }
      return ExitCode.OK;
    }
  }

  private void print(
      Admin admin, Map<TopicPartition, PartitionReassignment> moving, ClusterView view) {
    Table table =
        new Table(
            "PARTITION", "ADDS", "REMOVES", ">COPIED", ">SIZE", "WAITS FOR", why ? "REASON" : "");
    moving.forEach(
        (partition, move) ->
            table.row(
                partition,
                list(move.addingReplicas()),
                list(move.removingReplicas()),
                ByteCount.text(copied(partition, move, view)),
                ByteCount.text(move.addingReplicas().size() * view.bytes(partition)),
                waitsFor(partition, move, view),
                why ? reason(move) : ""));
    console.print(table);
    console.say("");
    // Computing the speed needs a second sample.
    Progress progress = new Progress(moving.size());
    progress.observe(moving, view, System.nanoTime());
    ProgressWatch.pause();
    Map<TopicPartition, PartitionReassignment> later =
        new TreeMap<>(cluster.await(admin.listPartitionReassignments()));
    later.keySet().retainAll(moving.keySet());
    progress.observe(
        later,
        new ClusterView(
            view.brokers(), view.partitions(), ClusterView.sizes(cluster, admin, view.brokers())),
        System.nanoTime());
    console.say(progress.line());
    console.say(Throttle.describe(Throttle.get(cluster, admin)));
    Throttle.warnOfKafkaThrottle(cluster, admin, console);
  }

  private static String reason(PartitionReassignment move) {
    return move.reason().isEmpty() ? "requested by a client" : move.reason();
  }

  private static String list(List<Integer> brokers) {
    return brokers.isEmpty() ? "-" : PlanReport.ids(brokers);
  }

  private static long copied(
      TopicPartition partition, PartitionReassignment move, ClusterView view) {
    return move.addingReplicas().stream().mapToLong(id -> view.copied(partition, id)).sum();
  }

  /** The target replicas that are not in sync, except for those that are being copied. */
  private static String waitsFor(
      TopicPartition partition, PartitionReassignment move, ClusterView view) {
    PartitionDescription state = view.partitions().get(partition);
    List<String> missing = new ArrayList<>();
    for (int id : move.targetReplicas()) {
      boolean copying = view.isAlive(id) && move.addingReplicas().contains(id);
      if (!copying && (state == null || !state.inSyncReplicas().contains(id))) {
        missing.add(view.isAlive(id) ? "broker " + id : "broker " + id + " (down)");
      }
    }
    return missing.isEmpty() ? "-" : String.join(", ", missing);
  }

  private static Map<String, Object> json(
      Map<TopicPartition, PartitionReassignment> moving, ClusterView view) {
    List<Map<String, Object>> partitions = new ArrayList<>();
    moving.forEach(
        (partition, move) -> {
          Map<String, Object> one = new LinkedHashMap<>();
          one.put("topic", partition.topic());
          one.put("partition", partition.partition());
          one.put("replicas", move.replicas());
          one.put("addingReplicas", move.addingReplicas());
          one.put("removingReplicas", move.removingReplicas());
          one.put("reason", reason(move));
          one.put("bytesCopied", copied(partition, move, view));
          one.put("bytesToCopy", move.addingReplicas().size() * view.bytes(partition));
          partitions.add(one);
        });
    return Map.of("partitions", partitions);
  }
}
