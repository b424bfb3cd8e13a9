package io.millrace.tools.reassign;

import io.millrace.client.Admin;
import io.millrace.client.PartitionReassignment;
import io.millrace.client.TopicPartition;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Shows the progress of moves until they have ended. */
final class ProgressWatch {

  private static final long LOOK_MS = 1_000;

  /** Without a terminal, progress is printed only once in this many polls. */
  private static final int LOOKS_PER_LINE = 10;

  private final ClusterOptions cluster;
  private final Console console;
  private final Admin admin;
  private final Set<TopicPartition> partitions;
  private final Progress progress;

  /**
   * @param partitions the moves to show
   */
  ProgressWatch(
      ClusterOptions cluster, Console console, Admin admin, Set<TopicPartition> partitions) {
    this.cluster = cluster;
    this.console = console;
    this.admin = admin;
    this.partitions = partitions;
    this.progress = new Progress(partitions.size());
  }

  /** Blocks until all moves have ended. */
  void untilDone() {
    int looks = 0;
    while (!look()) {
      if (Console.isInteractive() && !console.json()) {
        console.status(progress.line());
      } else if (looks++ % LOOKS_PER_LINE == 0) {
        console.say(progress.line());
      }
      pause();
    }
    if (Console.isInteractive() && !console.json()) {
      console.status("");
    }
    console.say(progress.line());
  }

  /** Returns whether all moves have ended. */
  private boolean look() {
    Map<TopicPartition, PartitionReassignment> moving =
        new HashMap<>(cluster.await(admin.listPartitionReassignments()));
    moving.keySet().retainAll(partitions);
    List<String> topics = moving.keySet().stream().map(TopicPartition::topic).distinct().toList();
    ClusterView view =
        topics.isEmpty()
            ? new ClusterView(List.of(), Map.of(), Map.of())
            : ClusterView.read(cluster, admin, topics);
    progress.observe(moving, view, System.nanoTime());
    return progress.isDone();
  }

  static void pause() {
    try {
      Thread.sleep(LOOK_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
