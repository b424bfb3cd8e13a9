package io.millrace.tools.groups;

import io.millrace.client.Admin;
import io.millrace.client.GroupMember;
import io.millrace.client.QueuePartition;
import io.millrace.client.report.QueueReport;
import io.millrace.tools.output.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The totals of some partitions of a queue, as text and as JSON. */
public record QueueSummary(String topic, String group, List<QueuePartition> partitions) {

  /** Reads the queues of a share group, in the order of their topics. */
  public static CompletableFuture<List<QueueSummary>> ofGroup(Admin admin, String group) {
    return QueueReport.ofGroup(admin, group)
        .thenApply(
            queues ->
                queues.stream()
                    .map(one -> new QueueSummary(one.topic(), group, one.partitions()))
                    .toList());
  }

  /** A table with these columns, and then those of the totals. */
  public static Table table(String... first) {
    return new Table(
        Stream.concat(
                Stream.of(first),
                Stream.of(
                    ">DEPTH", ">IN FLIGHT", ">DELAYED", ">BLOCKED", ">OLDEST", ">DEAD LETTERS"))
            .toArray(String[]::new));
  }

  /** Adds a row to a {@link #table}. */
  public void addTo(Table table, Object... first) {
    Long age = report().oldestAgeMillis(System.currentTimeMillis());
    List<Object> cells = new ArrayList<>(List.of(first));
    Collections.addAll(
        cells,
        depth(),
        sum(QueuePartition::inFlight),
        sum(QueuePartition::delayed),
        sum(QueuePartition::blocked),
        age == null ? "-" : Ages.text(age),
        sum(QueuePartition::deadLetters));
    table.row(cells.toArray());
  }

  /** The same queue with only one of its partitions. */
  public QueueSummary only(QueuePartition partition) {
    return new QueueSummary(topic, group, List.of(partition));
  }

  public long depth() {
    return report().depth();
  }

  public long sum(ToLongFunction<QueuePartition> count) {
    return report().sum(count);
  }

  /** The number of members that subscribe to the topic. */
  public long receivers(List<GroupMember> members) {
    return report().receivers(members);
  }

  /** A map that the caller may add to. */
  public Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("topic", topic);
    json.put("group", group);
    json.put("depth", depth());
    json.put("inFlight", sum(QueuePartition::inFlight));
    json.put("delayed", sum(QueuePartition::delayed));
    json.put("blocked", sum(QueuePartition::blocked));
    json.put("archiving", sum(QueuePartition::archiving));
    json.put("oldestAgeMs", report().oldestAgeMillis(System.currentTimeMillis()));
    json.put("deadLetters", sum(QueuePartition::deadLetters));
    return json;
  }

  private QueueReport report() {
    return new QueueReport(topic, group, partitions);
  }
}
