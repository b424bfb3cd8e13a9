package io.millrace.tools.groups;

import io.millrace.client.Admin;
import io.millrace.client.GroupDescription;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.TopicPartition;
import io.millrace.client.report.OffsetResets;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Confirmation;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NameKind;
import io.millrace.tools.output.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace groups delete-offsets}. */
@Command(
    name = "delete-offsets",
    description = {
      "Deletes the committed offsets of a group for some topics.",
      "",
      "Consumers of the group then start where auto.offset.reset says. The group must not be subscribed to the topics."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace groups delete-offsets billing --topic orders",
      "  millrace groups delete-offsets billing --topic orders:0,1 --topic returns"
    })
final class GroupsDeleteOffsetsCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private Confirmation confirmation;

  @Mixin private GroupArgument groupArgument;

  @Option(
      names = {"-t", "--topic"},
      required = true,
      paramLabel = "TOPIC[:PARTITION,...]",
      description = "Topic, or some of its partitions. Can be repeated.")
  private List<String> topics = new ArrayList<>();

  @Override
  public Integer call() {
    String group = groupArgument.id();
    List<TopicScope> scopes = topics.stream().map(TopicScope::parse).toList();
    try (Admin admin = cluster.admin()) {
      var descriptions = admin.describeGroups(List.of(group));
      GroupDescription description = GroupChoice.find(descriptions, group, cluster).orElse(null);
      if (description == null) {
        GroupChoice.sayUnknown(group, cluster, console);
        return ExitCode.FAILED;
      }
      Map<TopicPartition, OffsetAndMetadata> committed =
          cluster.await(
              ShareGroups.is(description)
                  ? OffsetResets.shareOffsets(admin, group)
                  : admin.committedOffsets(group));
      List<TopicPartition> partitions = TopicScope.filter(scopes, committed.keySet());
      if (partitions.isEmpty()) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "group '" + group + "' has no committed offsets for " + String.join(", ", topics),
            guess(scopes, committed.keySet())
                + "To see its offsets: millrace groups describe "
                + group);
      }
      if (ShareGroups.is(description)) {
        ShareGroups.requireWholeTopics(partitions, committed.keySet());
      }
      warnOfUnmatched(group, scopes, committed.keySet());
      List<TopicPartition> free =
          partitions.stream().filter(one -> !isInUse(description, one.topic())).toList();
      // A member can leave while the command asks, so the question names all offsets.
      List<TopicPartition> shown = confirmation.isDryRun() ? free : partitions;
      if (confirmation.stops(console, () -> preview(group, shown, committed))) {
        if (free.size() < partitions.size()) {
          throw new CommandFailure(
              GroupText.count(partitions.size() - free.size(), "offset")
                  + " would not be deleted: the group is in use; stop its members first: "
                  + GroupText.members(description));
        }
        return ExitCode.OK;
      }
      Map<TopicPartition, String> failures = new TreeMap<>();
      var answers =
          ShareGroups.is(description)
              ? ShareGroups.delete(admin, group, partitions)
              : admin.deleteGroupOffsets(group, partitions);
      answers.forEach(
          (partition, answer) -> {
            String failure = GroupFailures.of(cluster, answer);
            if (failure != null) {
              failures.put(partition, failure);
            }
          });
      print(group, partitions, committed, failures);
      if (failures.isEmpty()) {
        return ExitCode.OK;
      }
      console
          .err()
          .println(
              "millrace: "
                  + GroupText.count(failures.size(), "offset")
                  + " not deleted: "
                  + failures.values().iterator().next()
                  + (description.members().isEmpty() ? "" : ": " + GroupText.members(description)));
      return ExitCode.FAILED;
    }
  }

  private static List<String> preview(
      String group,
      List<TopicPartition> partitions,
      Map<TopicPartition, OffsetAndMetadata> committed) {
    return partitions.stream()
        .map(
            partition ->
                "delete the offset %d of group %s in %s"
                    .formatted(
                        Objects.requireNonNull(committed.get(partition)).offset(),
                        group,
                        partition))
        .toList();
  }

  private void print(
      String group,
      List<TopicPartition> partitions,
      Map<TopicPartition, OffsetAndMetadata> committed,
      Map<TopicPartition, String> failures) {
    Table table = new Table("TOPIC", ">PARTITION", ">OFFSET", "");
    for (TopicPartition partition : partitions) {
      String failure = failures.get(partition);
      long offset = Objects.requireNonNull(committed.get(partition)).offset();
      if (console.json()) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("group", group);
        json.put("topic", partition.topic());
        json.put("partition", partition.partition());
        json.put("offset", offset);
        json.put("deleted", failure == null);
        json.put("failure", failure);
        console.printJson(json);
      } else {
        table.row(
            partition.topic(),
            partition.partition(),
            offset,
            Objects.requireNonNullElse(failure, "deleted"));
      }
    }
    if (!console.json()) {
      console.print(table);
    }
  }

  /** Whether the coordinator would refuse. The request has no validate-only mode. */
  private static boolean isInUse(GroupDescription group, String topic) {
    return group.members().stream()
        .anyMatch(
            member ->
                ShareGroups.is(group)
                    || member.topics().contains(topic)
                    || member.target().stream().anyMatch(one -> one.topic().equals(topic)));
  }

  private void warnOfUnmatched(
      String group, List<TopicScope> scopes, Set<TopicPartition> committed) {
    for (TopicScope scope : scopes) {
      String lack = "group '" + group + "' has no committed offsets for ";
      if (scope.partitions().isEmpty() && committed.stream().noneMatch(scope::covers)) {
        console.warn(lack + scope.topic() + ". " + guess(List.of(scope), committed));
      }
      scope.partitions().stream()
          .sorted()
          .map(number -> new TopicPartition(scope.topic(), number))
          .filter(one -> !committed.contains(one))
          .forEach(one -> console.warn(lack + one));
    }
  }

  private static String guess(List<TopicScope> scopes, Set<TopicPartition> committed) {
    return NameKind.didYouMean(
        committed.stream().map(TopicPartition::topic).distinct().toList(),
        scopes.stream().map(TopicScope::topic).toArray(String[]::new));
  }
}
