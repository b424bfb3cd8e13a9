package io.millrace.tools.topics;

import io.millrace.client.Admin;
import io.millrace.client.DeletedTopic;
import io.millrace.client.DeletedTopics;
import io.millrace.client.TopicDescription;
import io.millrace.client.TopicListing;
import io.millrace.client.report.Moves;
import io.millrace.protocol.TopicNames;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.ListedTopics;
import io.millrace.tools.cli.TopicPattern;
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
    footer = {"  millrace topics list", "  millrace topics list --pattern 'orders.*' --names"})
final class TopicsListCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private TopicPattern pattern;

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
    pattern.check(false);
    if (namesOnly && console.json()) {
      console.warn("--names has no effect with --json");
    }
    try (Admin admin = cluster.admin()) {
      if (deleted) {
        printDeleted(cluster.await(admin.describeDeletedTopics()));
        return ExitCode.OK;
      }
      List<String> all =
          cluster.await(admin.listTopics()).stream()
              .filter(topic -> !(skipsInternal() && topic.internal()))
              .map(TopicListing::name)
              .sorted()
              .toList();
      List<String> names = all.stream().filter(pattern::matches).toList();
      if (names.isEmpty() && pattern.isGiven()) {
        pattern.warnOfNoMatch(console, all);
        return ExitCode.OK;
      }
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

  private boolean skipsInternal() {
    return excludeInternal || pattern.isGiven();
  }

  private void printDeleted(DeletedTopics all) {
    List<DeletedTopic> topics =
        all.topics().stream()
            .filter(topic -> !(skipsInternal() && TopicNames.isInternal(topic.name())))
            .filter(topic -> pattern.matches(topic.name()))
            .toList();
    if (topics.isEmpty() && pattern.isGiven()) {
      pattern.warnOfNoMatch(console, all.topics().stream().map(DeletedTopic::name).toList());
    } else {
      DeletedTopicTable.print(new DeletedTopics(topics, all.silentBrokers()), console, namesOnly);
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
