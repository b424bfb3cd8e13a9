package io.millrace.client;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka Streams application, as its group coordinator knows it.
 *
 * @param subtopologies empty with the classic protocol, where only the application knows them
 */
public record StreamsDescription(
    GroupDescription group, List<StreamThread> threads, List<Subtopology> subtopologies) {
  public StreamsDescription {
    threads = List.copyOf(threads);
    subtopologies = List.copyOf(subtopologies);
  }

  /**
   * A member of the group. Tasks are named as in the application's log, such as {@code 0_3}.
   *
   * @param processId the same for all threads of an instance
   * @param active the tasks that it runs, with the partitions that they read
   */
  public record StreamThread(
      String processId,
      String clientId,
      String host,
      Map<String, Set<TopicPartition>> active,
      Set<String> standby) {}

  /**
   * A part of the topology that is connected to the others only by topics.
   *
   * @param processors empty unless an instance has sent them to the current coordinator (KIP-1331)
   */
  public record Subtopology(
      String id,
      List<String> sourceTopics,
      List<String> repartitionSources,
      List<String> repartitionSinks,
      List<String> changelogs,
      List<Processor> processors) {}

  /** A source, a processing step or a sink. */
  public record Processor(
      String name,
      List<String> sourceTopics,
      @Nullable String sinkTopic,
      List<String> stores,
      List<String> successors) {}
}
