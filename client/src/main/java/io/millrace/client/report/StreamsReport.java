package io.millrace.client.report;

import io.millrace.client.Admin;
import io.millrace.client.GroupDescription;
import io.millrace.client.GroupState;
import io.millrace.client.StreamsDescription.StreamThread;
import io.millrace.client.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the command line and the console show of a Kafka Streams application. A lag is null if it
 * covers no partitions, or if the lag of any of them is unknown.
 */
public record StreamsReport(
    Summary summary, List<Instance> instances, List<Task> tasks, List<Topic> topics) {

  /** Puts {@code 0_2} before {@code 0_10}. */
  private static final Comparator<String> TASK_ORDER =
      Comparator.<String>comparingInt(task -> task.indexOf('_'))
          .thenComparing(task -> task.substring(0, task.indexOf('_')))
          .thenComparingInt(String::length)
          .thenComparing(Comparator.naturalOrder());

  /**
   * @param state {@code running}, {@code rebalancing}, {@code not_ready} or {@code stopped}
   */
  public record Summary(
      String id,
      String protocol,
      String state,
      int instances,
      int tasks,
      @Nullable Long lag,
      @Nullable Long lagMs) {}

  public record Instance(String id, String host, int threads, int activeTasks, int standbyTasks) {}

  /** An active task, with the instances that have it as a standby task. */
  public record Task(
      String id,
      String instance,
      List<String> standbys,
      List<String> topics,
      @Nullable Long lag,
      @Nullable Long lagMs) {}

  /**
   * @param partitions 0 if the topic does not exist, null if that is unknown
   */
  public record Topic(String name, String role, @Nullable Integer partitions, @Nullable Long lag) {}

  public static CompletableFuture<List<StreamsReport>> read(
      Admin admin, List<StreamsApplication> applications, LongSupplier nowMillis) {
    Set<String> topics = new HashSet<>();
    applications.forEach(application -> topics.addAll(application.topics().keySet()));
    return GroupLag.read(
            admin,
            applications.stream().map(application -> application.description().group()).toList(),
            applications.stream()
                .collect(Collectors.toMap(StreamsApplication::id, StreamsApplication::committed)),
            nowMillis)
        .thenCombine(
            Topics.partitionCounts(admin, topics),
            (lag, counts) ->
                applications.stream()
                    .map(one -> of(one, lag.rows().getOrDefault(one.id(), List.of()), counts))
                    .toList());
  }

  private static StreamsReport of(
      StreamsApplication application, List<GroupLag.Row> all, Map<String, Integer> counts) {
    // Skip topics that only an earlier topology read, and partitions that do not exist in an input
    // topic.
    List<GroupLag.Row> rows =
        all.stream()
            .filter(row -> application.topics().containsKey(row.partition().topic()))
            .filter(
                row ->
                    row.partition().partition()
                        < counts.getOrDefault(row.partition().topic(), Integer.MAX_VALUE))
            .toList();
    var byTopic = rows.stream().collect(Collectors.groupingBy(row -> row.partition().topic()));
    List<Topic> topics =
        application.topics().entrySet().stream()
            .sorted(Map.Entry.comparingByValue())
            .map(
                topic ->
                    new Topic(
                        topic.getKey(),
                        name(topic.getValue()),
                        counts.get(topic.getKey()),
                        lag(byTopic.getOrDefault(topic.getKey(), List.of()))))
            .toList();
    GroupDescription group = application.description().group();
    List<Instance> instances = instances(application.description().threads());
    List<Task> tasks = tasks(application.description().threads(), rows);
    Summary summary =
        new Summary(
            group.groupId(),
            name(group.type()),
            state(group.state()),
            instances.size(),
            tasks.size(),
            lag(rows),
            GroupLag.Total.of(rows).lagMillis());
    return new StreamsReport(summary, instances, tasks, topics);
  }

  private static List<Instance> instances(List<StreamThread> all) {
    List<Instance> instances = new ArrayList<>();
    all.stream()
        .collect(Collectors.groupingBy(StreamThread::processId, TreeMap::new, Collectors.toList()))
        .forEach(
            (id, threads) ->
                instances.add(
                    new Instance(
                        id,
                        threads.get(0).host().replaceFirst("^/", ""),
                        threads.size(),
                        threads.stream().mapToInt(thread -> thread.active().size()).sum(),
                        threads.stream().mapToInt(thread -> thread.standby().size()).sum())));
    return instances;
  }

  private static List<Task> tasks(List<StreamThread> threads, List<GroupLag.Row> rows) {
    var byPartition = rows.stream().collect(Collectors.toMap(GroupLag.Row::partition, row -> row));
    Map<String, List<String>> standbys = new HashMap<>();
    for (StreamThread thread : threads) {
      for (String task : thread.standby()) {
        standbys.computeIfAbsent(task, key -> new ArrayList<>()).add(thread.processId());
      }
    }
    List<Task> tasks = new ArrayList<>();
    for (StreamThread thread : threads) {
      for (var task : thread.active().entrySet()) {
        List<GroupLag.Row> read =
            task.getValue().stream().map(byPartition::get).filter(Objects::nonNull).toList();
        tasks.add(
            new Task(
                task.getKey(),
                thread.processId(),
                standbys.getOrDefault(task.getKey(), List.of()),
                task.getValue().stream().map(TopicPartition::topic).sorted().toList(),
                lag(read),
                GroupLag.Total.of(read).lagMillis()));
      }
    }
    tasks.sort(Comparator.comparing(Task::id, TASK_ORDER));
    return tasks;
  }

  private static @Nullable Long lag(List<GroupLag.Row> rows) {
    GroupLag.Total total = GroupLag.Total.of(rows);
    return rows.isEmpty() || total.unknown() > 0 ? null : total.lag();
  }

  private static String state(GroupState state) {
    return switch (state) {
      case STABLE -> "running";
      case EMPTY, DEAD -> "stopped";
      case NOT_READY, UNKNOWN -> "not_ready";
      case PREPARING_REBALANCE, COMPLETING_REBALANCE, ASSIGNING, RECONCILING -> "rebalancing";
    };
  }

  private static String name(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
