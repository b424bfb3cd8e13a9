package io.millrace.tools.groups;

import io.millrace.client.Admin;
import io.millrace.client.GroupDescription;
import io.millrace.client.GroupMember;
import io.millrace.client.MillraceException;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.OffsetAndTimestamp;
import io.millrace.client.OffsetSpec;
import io.millrace.client.TopicDescription;
import io.millrace.client.TopicPartition;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the lag of groups. Partitions whose leader does not answer in time and deleted topics
 * have no end offsets; the other partitions are still shown.
 */
final class GroupLag {

  private static final long WAIT_MS = 3_000;
  private static final Optional<Integer> NOTHING = Optional.empty();

  private final Admin admin;
  private final ClusterOptions cluster;
  private final LongSupplier nowMillis;

  GroupLag(Admin admin, ClusterOptions cluster, LongSupplier nowMillis) {
    this.admin = admin;
    this.cluster = cluster;
    this.nowMillis = nowMillis;
  }

  /**
   * A partition of a group.
   *
   * @param committed null if nothing is committed
   * @param offsets null if the log's start and end are unknown
   * @param lagMillis age of the first unread record; 0 if all are read, null if unknown
   * @param member the member that reads it, if any
   */
  record Row(
      TopicPartition partition,
      @Nullable OffsetAndMetadata committed,
      @Nullable PartitionOffsets offsets,
      @Nullable Long lagMillis,
      @Nullable GroupMember member) {

    @Nullable Long lag() {
      return offsets == null ? null : offsets.lag();
    }
  }

  /**
   * The partitions of groups: those with committed offsets, and those that a member reads or will
   * read.
   *
   * @param missingTopics topics with committed offsets that no longer exist
   */
  record Report(Map<String, List<Row>> rows, Set<String> missingTopics) {}

  /** Reads all groups with one request of each kind, and one more per group for the times. */
  Report read(
      Collection<GroupDescription> groups,
      Map<String, Map<TopicPartition, OffsetAndMetadata>> committed) {
    Set<String> topics = new TreeSet<>();
    for (GroupDescription group : groups) {
      committed
          .getOrDefault(group.groupId(), Map.of())
          .keySet()
          .forEach(partition -> topics.add(partition.topic()));
      group
          .members()
          .forEach(
              member -> member.assignment().forEach(partition -> topics.add(partition.topic())));
    }
    Map<String, Integer> counts = partitionCounts(topics);
    Map<String, Set<TopicPartition>> partitions = new HashMap<>();
    Set<TopicPartition> all = new TreeSet<>();
    for (GroupDescription group : groups) {
      Set<TopicPartition> own =
          partitions(group, committed.getOrDefault(group.groupId(), Map.of()).keySet(), counts);
      partitions.put(group.groupId(), own);
      all.addAll(own);
    }
    Set<String> missing = new TreeSet<>();
    Map<TopicPartition, PartitionOffsets> ends = ends(existing(all, counts, missing));
    List<Reading> readings = new ArrayList<>();
    for (GroupDescription group : groups) {
      readings.add(
          reading(
              group,
              partitions.getOrDefault(group.groupId(), Set.of()),
              committed.getOrDefault(group.groupId(), Map.of()),
              ends));
    }
    Map<String, List<Row>> rows = new HashMap<>();
    for (Reading reading : readings) {
      rows.put(reading.group, rows(reading));
    }
    return new Report(rows, missing);
  }

  /**
   * The partitions that the group reads. A consumer group reads all partitions of its topics, even
   * if it has not committed an offset for each yet, or has no members now. For a group that only
   * holds offsets, only the partitions with offsets are known.
   */
  private static Set<TopicPartition> partitions(
      GroupDescription group, Set<TopicPartition> committed, Map<String, Integer> counts) {
    Set<TopicPartition> partitions = new TreeSet<>(committed);
    group.members().forEach(member -> partitions.addAll(member.assignment()));
    if (!group.protocolType().isEmpty()) {
      for (TopicPartition known : List.copyOf(partitions)) {
        for (int i = 0; i < counts.getOrDefault(known.topic(), 0); i++) {
          partitions.add(new TopicPartition(known.topic(), i));
        }
      }
    }
    return partitions;
  }

  /** The partitions that exist. Adds topics that do not exist to {@code missing}. */
  List<TopicPartition> existing(Collection<TopicPartition> partitions, Set<String> missing) {
    Set<String> topics = new TreeSet<>();
    partitions.forEach(partition -> topics.add(partition.topic()));
    return existing(partitions, partitionCounts(topics), missing);
  }

  private static List<TopicPartition> existing(
      Collection<TopicPartition> partitions, Map<String, Integer> counts, Set<String> missing) {
    counts.forEach(
        (topic, count) -> {
          if (count == 0) {
            missing.add(topic);
          }
        });
    return partitions.stream()
        .filter(partition -> partition.partition() < counts.getOrDefault(partition.topic(), 0))
        .toList();
  }

  /** Partition counts by topic: 0 if it does not exist, absent if no broker answers in time. */
  private Map<String, Integer> partitionCounts(Set<String> topics) {
    Map<String, Integer> counts = new HashMap<>();
    if (topics.isEmpty()) {
      return counts;
    }
    Map<String, CompletableFuture<TopicDescription>> described = admin.describeTopics(topics);
    described.forEach(
        (topic, answer) ->
            soon(answer
                    .thenApply(found -> Optional.of(found.partitions().size()))
                    .exceptionally(failure -> isUnknown(failure) ? Optional.of(0) : NOTHING))
                .ifPresent(count -> counts.put(topic, count)));
    return counts;
  }

  /** Start and end offsets of the partitions whose leader answers; without committed offsets. */
  Map<TopicPartition, PartitionOffsets> ends(Collection<TopicPartition> partitions) {
    Map<TopicPartition, OffsetSpec> starts = new HashMap<>();
    Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
    partitions.forEach(
        partition -> {
          starts.put(partition, OffsetSpec.earliest());
          latest.put(partition, OffsetSpec.latest());
        });
    Map<TopicPartition, CompletableFuture<OffsetAndTimestamp>> first = admin.listOffsets(starts);
    Map<TopicPartition, CompletableFuture<OffsetAndTimestamp>> last = admin.listOffsets(latest);
    Map<TopicPartition, PartitionOffsets> ends = new TreeMap<>();
    first.forEach(
        (partition, from) ->
            soon(from.thenCombine(
                    last.get(partition),
                    (start, end) ->
                        Optional.of(
                            new PartitionOffsets(
                                partition,
                                null,
                                Math.min(start.offset(), end.offset()),
                                end.offset()))))
                .ifPresent(found -> ends.put(partition, found)));
    return ends;
  }

  /** A group whose requests are in flight. */
  private record Reading(
      String group,
      Set<TopicPartition> partitions,
      Map<TopicPartition, OffsetAndMetadata> committed,
      Map<TopicPartition, GroupMember> readers,
      Map<TopicPartition, PartitionOffsets> offsets,
      Map<TopicPartition, CompletableFuture<Long>> times) {}

  private Reading reading(
      GroupDescription group,
      Set<TopicPartition> partitions,
      Map<TopicPartition, OffsetAndMetadata> committed,
      Map<TopicPartition, PartitionOffsets> ends) {
    Map<TopicPartition, GroupMember> readers = new HashMap<>();
    group
        .members()
        .forEach(
            member -> member.assignment().forEach(partition -> readers.put(partition, member)));
    Map<TopicPartition, PartitionOffsets> offsets = new HashMap<>();
    Map<TopicPartition, Long> unread = new HashMap<>();
    for (TopicPartition partition : partitions) {
      PartitionOffsets end = ends.get(partition);
      OffsetAndMetadata commit = committed.get(partition);
      if (end != null) {
        PartitionOffsets now =
            new PartitionOffsets(
                partition, commit == null ? null : commit.offset(), end.start(), end.end());
        offsets.put(partition, now);
        if (now.firstUnread() < now.end()) {
          unread.put(partition, now.firstUnread());
        }
      }
    }
    return new Reading(
        group.groupId(),
        partitions,
        committed,
        readers,
        offsets,
        unread.isEmpty() ? Map.of() : admin.recordTimestamps(unread));
  }

  private List<Row> rows(Reading reading) {
    List<Row> rows = new ArrayList<>();
    for (TopicPartition partition : reading.partitions) {
      PartitionOffsets now = reading.offsets.get(partition);
      rows.add(
          new Row(
              partition,
              reading.committed.get(partition),
              now,
              lagMillis(now, reading.times.get(partition)),
              reading.readers.get(partition)));
    }
    return rows;
  }

  private @Nullable Long lagMillis(
      @Nullable PartitionOffsets now, @Nullable CompletableFuture<Long> time) {
    if (now == null) {
      return null;
    }
    if (time == null) {
      return 0L;
    }
    Optional<Long> written = soon(time.thenApply(Optional::of));
    // -1: a record without a timestamp, or no visible record.
    return written
        .filter(millis -> millis >= 0)
        .map(millis -> Math.max(0, nowMillis.getAsLong() - millis))
        .orElse(null);
  }

  private static boolean isUnknown(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return cause instanceof MillraceException known
        && known.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }

  /** The answer, or empty if it fails or takes too long. */
  private <T> Optional<T> soon(CompletableFuture<Optional<T>> answer) {
    return cluster.await(
        answer
            .completeOnTimeout(Optional.empty(), WAIT_MS, TimeUnit.MILLISECONDS)
            .exceptionally(failure -> Optional.empty()));
  }
}
