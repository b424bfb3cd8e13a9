package io.millrace.tools.topics;

import io.millrace.client.Admin;
import io.millrace.client.TopicDescription;
import io.millrace.client.TopicListing;
import io.millrace.client.report.Moves;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.ListedTopics;
import io.millrace.tools.doctor.HealthLookup;
import io.millrace.tools.output.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace topics list}. */
@Command(
    name = "list",
    aliases = "ls",
    description = "Lists topics.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace topics list",
      "  millrace topics list --names | xargs millrace topics describe"
    })
final class TopicsListCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Option(
      names = "--exclude-internal",
      description = "Leave out internal topics such as __consumer_offsets.")
  private boolean excludeInternal;

  @Option(names = "--names", description = "Print only the names, one per line.")
  private boolean namesOnly;

  @Option(
      names = "--deleted",
      description =
          "List the topics that can be undeleted: deleted ones, and logs that brokers have set aside.")
  private boolean deleted;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      if (deleted) {
        DeletedTopicTable.print(cluster.await(admin.describeDeletedTopics()), console, namesOnly);
        return ExitCode.OK;
      }
      List<String> names =
          cluster.await(admin.listTopics()).stream()
              .filter(topic -> !(excludeInternal && topic.internal()))
              .map(TopicListing::name)
              .sorted()
              .toList();
      if (namesOnly && !console.json()) {
        names.forEach(console::say);
        return ExitCode.OK;
      }
      var moves = Moves.read(admin);
      List<TopicDescription> topics = ListedTopics.describe(cluster, admin, names);
      print(
          topics.stream().map(moves.join()::withoutAddedReplicas).toList(),
          HealthLookup.warnIfStale(admin, topics, console));
      return ExitCode.OK;
    }
  }

  private void print(List<TopicDescription> topics, boolean isStale) {
    Table table = new Table("TOPIC", ">PARTITIONS", ">REPLICATION", "HEALTH");
    for (TopicDescription topic : topics) {
      int partitions = topic.partitions().size();
      int replication = partitions == 0 ? 0 : topic.partitions().get(0).replicas().size();
      String health = isStale ? "unknown" : TopicHealth.of(topic).toString();
      if (console.json()) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("topic", topic.name());
        entry.put("topicId", topic.topicId());
        entry.put("internal", topic.internal());
        entry.put("partitions", partitions);
        entry.put("replicationFactor", replication);
        entry.put("health", health);
        console.printJson(entry);
      } else {
        table.row(topic.name(), partitions, replication, health);
      }
    }
    if (console.json()) {
      return;
    }
    if (table.isEmpty()) {
      console.say("No topics. Create one: millrace topics create orders");
    } else {
      console.print(table);
    }
  }
}
