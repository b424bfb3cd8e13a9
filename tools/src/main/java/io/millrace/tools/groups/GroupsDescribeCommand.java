package io.millrace.tools.groups;

import io.millrace.client.Admin;
import io.millrace.client.GroupDescription;
import io.millrace.client.GroupMember;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.TopicPartition;
import io.millrace.client.report.GroupLag;
import io.millrace.client.report.GroupLag.Total;
import io.millrace.client.report.PartitionOffsets;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.output.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace groups describe}. */
@Command(
    name = "describe",
    aliases = "lag",
    description = {
      "Shows the committed offsets, the lag and the members of groups.",
      "",
      "LAG is the number of records between the committed offset and the end of the partition. If the group has not committed an offset, all records of the partition count.",
      "LAG TIME is the age of the first unread record, by its timestamp. It is 0s if all records are read.",
      "COMMITTED is - if the group has not committed an offset. END is - if the topic was deleted or its leader does not answer."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace groups describe billing",
      "  millrace groups describe --all-groups",
      "  millrace groups describe billing --json | jq .totalLag"
    })
final class GroupsDescribeCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private GroupChoice choice;

  @Override
  public Integer call() {
    choice.check();
    try (Admin admin = cluster.admin()) {
      List<String> names = choice.resolve(admin, cluster, console);
      if (names.isEmpty()) {
        return choice.sayNone(console);
      }
      var descriptions = admin.describeGroups(names);
      var offsets = admin.committedOffsets(names);
      List<GroupDescription> groups = new ArrayList<>();
      Map<String, Map<TopicPartition, OffsetAndMetadata>> committed = new HashMap<>();
      for (String name : names) {
        choice
            .findOrSay(descriptions, name, cluster, console)
            .ifPresent(
                group ->
                    choice
                        .findOrSay(offsets, name, cluster, console)
                        .ifPresent(
                            found -> {
                              groups.add(group);
                              committed.put(name, found);
                            }));
      }
      GroupLag report =
          cluster.await(GroupLag.read(admin, groups, committed, System::currentTimeMillis));
      for (GroupDescription group : groups) {
        List<GroupLag.Row> rows = report.rows().getOrDefault(group.groupId(), List.of());
        if (ShareGroups.is(group)) {
          ShareGroups.print(
              group, cluster.await(QueueSummary.ofGroup(admin, group.groupId())), console);
        } else if (console.json()) {
          console.printJson(json(group, rows));
        } else {
          print(group, rows, report.missingTopics());
        }
      }
    }
    return choice.isComplete() ? ExitCode.OK : ExitCode.FAILED;
  }

  private static String text(Total total) {
    Long lagMillis = total.lagMillis();
    StringBuilder text = new StringBuilder("Lag ").append(GroupText.count(total.lag(), "record"));
    if (lagMillis != null && lagMillis > 0) {
      text.append(", the oldest unread record is ").append(Ages.text(lagMillis)).append(" old");
    }
    if (total.uncommitted() > 0) {
      text.append("; includes all records of ")
          .append(GroupText.count(total.uncommitted(), "partition"))
          .append(" without a committed offset");
    }
    if (total.unknown() > 0) {
      text.append("; unknown for ").append(GroupText.count(total.unknown(), "partition"));
    }
    return text.toString();
  }

  private void print(GroupDescription group, List<GroupLag.Row> rows, Set<String> missing) {
    console.say(GroupText.headline(group));
    if (rows.isEmpty()) {
      console.say("No committed offsets and no assigned partitions.");
      console.say("");
      return;
    }
    console.say(text(Total.of(rows)));
    Table table =
        new Table(
            "TOPIC",
            ">PARTITION",
            ">COMMITTED",
            ">END",
            ">LAG",
            ">LAG TIME",
            "CLIENT",
            "HOST",
            "MEMBER");
    for (GroupLag.Row row : rows) {
      GroupMember member = row.member();
      PartitionOffsets offsets = row.offsets();
      OffsetAndMetadata committed = row.committed();
      Long lagMillis = row.lagMillis();
      table.row(
          row.partition().topic(),
          row.partition().partition(),
          dash(committed == null ? null : committed.offset()),
          dash(offsets == null ? null : offsets.end()),
          dash(row.lag()),
          dash(lagMillis == null ? null : Ages.text(lagMillis)),
          member == null ? "-" : member.clientId(),
          member == null ? "-" : member.host(),
          member == null ? "-" : member.memberId());
    }
    console.print(table);
    for (GroupLag.Row row : rows) {
      PartitionOffsets offsets = row.offsets();
      if (offsets != null && offsets.lost() > 0) {
        console.say(
            row.partition()
                + ": "
                + GroupText.count(offsets.lost(), "record")
                + " of the lag were deleted; the log now starts at "
                + offsets.start());
      }
      OffsetAndMetadata committed = row.committed();
      if (offsets != null && committed != null && committed.offset() > offsets.end()) {
        console.say(
            row.partition()
                + ": the committed offset is beyond the end, so the group can skip the next "
                + GroupText.count(committed.offset() - offsets.end(), "record")
                + ". Stop the group, and set it back with 'millrace groups reset-offsets'.");
      }
    }
    rows.stream()
        .map(row -> row.partition().topic())
        .distinct()
        .filter(missing::contains)
        .forEach(topic -> console.say("Topic " + topic + " no longer exists."));
    console.say("");
  }

  private static Object dash(@Nullable Object value) {
    return Objects.requireNonNullElse(value, "-");
  }

  private static Map<String, Object> json(GroupDescription group, List<GroupLag.Row> rows) {
    Map<String, Object> json = GroupText.json(group);
    Total total = Total.of(rows);
    json.put("members", group.members().size());
    json.put("totalLag", total.lag());
    json.put("lagMs", total.lagMillis());
    List<Map<String, Object>> partitions = new ArrayList<>();
    for (GroupLag.Row row : rows) {
      OffsetAndMetadata committed = row.committed();
      PartitionOffsets offsets = row.offsets();
      GroupMember member = row.member();
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("topic", row.partition().topic());
      one.put("partition", row.partition().partition());
      one.put("committedOffset", committed == null ? null : committed.offset());
      one.put("leaderEpoch", committed == null ? null : committed.leaderEpoch());
      one.put("metadata", committed == null ? null : committed.metadata());
      one.put("startOffset", offsets == null ? null : offsets.start());
      one.put("endOffset", offsets == null ? null : offsets.end());
      one.put("lag", row.lag());
      one.put("lagMs", row.lagMillis());
      one.put("member", member == null ? null : member.memberId());
      one.put("client", member == null ? null : member.clientId());
      one.put("host", member == null ? null : member.host());
      partitions.add(one);
    }
    json.put("partitions", partitions);
    return json;
  }
}
