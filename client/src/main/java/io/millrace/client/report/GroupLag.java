package io.millrace.client.report;

import io.millrace.client.Admin;
import io.millrace.client.GroupDescription;
import io.millrace.client.GroupMember;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.TopicPartition;
import io.millrace.concurrent.Futures;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The lag of consumer groups. Partitions whose leader does not answer in time and deleted topics
 * have no end offsets; the other partitions are still reported.
 *
 * @param rows by group: the partitions with committed offsets, and those that a member reads or
 *     will read
 * @param missingTopics topics with committed offsets that no longer exist
 */
public record GroupLag(Map<String, List<Row>> rows, Set<String> missingTopics) {

  /**
   * A partition of a group.
   *
   * @param committed null if nothing is committed
   * @param offsets null if the log's start and end are unknown
   * @param lagMillis age of the first unread record; 0 if all are read, null if unknown
   * @param member the member that reads it, if any
   */
  public record Row(
      TopicPartition partition,
      @Nullable OffsetAndMetadata committed,
      @Nullable PartitionOffsets offsets,
      @Nullable Long lagMillis,
      @Nullable GroupMember member) {

    public @Nullable Long lag() {
      return offsets == null ? null : offsets.lag();
    }
  }

  /**
   * Totals of the partitions with a known lag.
   *
   * @param uncommitted the partitions that have records, but no committed offset
   * @param unknown the partitions whose lag is unknown
   */
  public record Total(long lag, @Nullable Long lagMillis, long uncommitted, long unknown) {
    public static Total of(List<Row> rows) {
      long lag = 0;
      Long oldest = null;
      long uncommitted = 0;
      long unknown = 0;
      for (Row row : rows) {
        Long each = row.lag();
        Long millis = row.lagMillis();
        lag += each == null ? 0 : each;
        if (each == null) {
          unknown++;
        } else if (row.committed() == null && each > 0) {
          uncommitted++;
        }
        if (millis != null) {
          oldest = oldest == null ? millis : Math.max(oldest, millis);
        }
      }
      return new Total(lag, oldest, uncommitted, unknown);
    }
  }

  public Total total(String group) {
    return Total.of(rows.getOrDefault(group, List.of()));
  }

  /** Reads groups by name. One that cannot be read in time is absent from {@link #rows}. */
  public static CompletableFuture<GroupLag> read(
      Admin admin, Collection<String> groups, LongSupplier nowMillis) {
    var offsets = PartialAnswers.of(admin.committedOffsets(groups));
    return PartialAnswers.of(admin.describeGroups(groups))
        .thenCompose(
            found ->
                offsets.thenCompose(
                    committed ->
                        read(
                            admin,
                            found.values().stream()
                                .filter(group -> committed.containsKey(group.groupId()))
                                .toList(),
                            committed,
                            nowMillis)));
  }

  /** Reads all groups with one request of each kind, and one more per group for the times. */
  public static CompletableFuture<GroupLag> read(
      Admin admin,
      Collection<GroupDescription> groups,
      Map<String, Map<TopicPartition, OffsetAndMetadata>> committed,
      LongSupplier nowMillis) {
    List<GroupPositions> all =
        groups.stream()
            .map(
                group ->
                    new GroupPositions(group, committed.getOrDefault(group.groupId(), Map.of())))
            .toList();
    Set<String> topics = new TreeSet<>();
    all.forEach(group -> topics.addAll(group.topics()));
    return Topics.partitionCounts(admin, topics)
        .thenCompose(counts -> readLogs(admin, all, counts, nowMillis));
  }

  private static CompletableFuture<GroupLag> readLogs(
      Admin admin,
      List<GroupPositions> groups,
      Map<String, Integer> counts,
      LongSupplier nowMillis) {
    Set<TopicPartition> partitions = new TreeSet<>();
    groups.forEach(group -> partitions.addAll(group.partitions(counts)));
    return PartitionOffsets.read(admin, Topics.existing(partitions, counts))
        .thenCompose(
            logs -> Futures.all(groups, group -> group.rows(admin, counts, logs, nowMillis)))
        .thenApply(
            rows -> {
              Map<String, List<Row>> byGroup = new TreeMap<>();
              for (int i = 0; i < groups.size(); i++) {
                byGroup.put(groups.get(i).id(), rows.get(i));
              }
              return new GroupLag(byGroup, Topics.missing(counts));
            });
  }
}
