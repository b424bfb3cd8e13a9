package io.millrace.client.queue;

import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;

/** A partition as the share APIs name it. A topic that is created again has another id. */
record Partition(Uuid topicId, int index) {

  /** Builds the topics of a request: one for each topic id, from its partitions. */
  static <P, T> List<T> byTopic(
      Collection<Partition> partitions,
      Function<Partition, P> partition,
      BiFunction<Uuid, List<P>, T> topic) {
    Map<Uuid, List<P>> topics = new LinkedHashMap<>();
    for (Partition each : partitions) {
      topics.computeIfAbsent(each.topicId, id -> new ArrayList<>()).add(partition.apply(each));
    }
    return topics.entrySet().stream()
        .map(each -> topic.apply(each.getKey(), each.getValue()))
        .toList();
  }
}
