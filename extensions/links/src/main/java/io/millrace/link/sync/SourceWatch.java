package io.millrace.link.sync;

import io.millrace.client.IsolationLevel;
import io.millrace.client.TopicPartition;
import io.millrace.client.cluster.TopicView;
import io.millrace.link.sync.SyncReport.Kind;
import io.millrace.metadata.image.LinksImage.Mirrored;
import io.millrace.metadata.image.Mirror;
import io.millrace.protocol.Uuid;
import io.millrace.server.handler.InternalTopics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Follows the ends of a source, and reports what is written there after a switch. */
final class SourceWatch {

  private final Map<TopicPartition, Long> sourceEnds = new HashMap<>();

  /** The source's topics at the switch, or when this broker first saw it afterwards. */
  private @Nullable Set<Uuid> knownTopics;

  /** By topic and partition, as last seen. */
  Map<String, Map<Integer, Long>> ends() {
    Map<String, Map<Integer, Long>> ends = new HashMap<>();
    sourceEnds.forEach(
        (id, end) ->
            ends.computeIfAbsent(id.topic(), topic -> new HashMap<>()).put(id.partition(), end));
    return ends;
  }

  void check(Round round) {
    watchEnds(round);
    watchTopics(round);
  }

  private void watchTopics(Round round) {
    if (knownTopics == null || round.link().active()) {
      knownTopics =
          round.view().topics().values().stream()
              .map(TopicView::id)
              .collect(Collectors.toCollection(HashSet::new));
    }
    Set<Uuid> known = knownTopics;
    round.topics(any -> true).forEach(topic -> known.add(topic.mirror().sourceTopicId()));
    boolean hasSwitched =
        round.topics(Mirror.State::isBeforeSwitch).isEmpty()
            && !round.topics(Mirror.State::acceptsWrites).isEmpty();
    List<TopicView> added =
        new Selection(round.link().settings())
            .topics(round.view()).stream()
                .filter(
                    topic ->
                        !known.contains(topic.id()) && !InternalTopics.isInternal(topic.name()))
                .filter(topic -> !Reversal.isSideTopic(topic.name()))
                .toList();
    if (!hasSwitched || added.isEmpty()) {
      return;
    }
    Set<String> reversed = round.mirrorsOfThisCluster();
    Set<String> written = round.withRecords(added);
    for (TopicView topic : added) {
      if (reversed.contains(topic.name())) {
        known.add(topic.id());
      } else if (written.contains(topic.name())) {
        round.note(
            Kind.LATE_WRITES,
            topic.name(),
            "it was created in the source after the link stopped copying");
      }
    }
  }

  private void watchEnds(Round round) {
    List<Mirrored> watched = round.intactTopics(state -> state.isCopy() || state.acceptsWrites());
    Set<String> names = watched.stream().map(Mirrored::name).collect(Collectors.toSet());
    sourceEnds.keySet().removeIf(id -> !names.contains(id.topic()));
    sourceEnds.putAll(round.sourceEnds(watched, IsolationLevel.READ_UNCOMMITTED));
    var grown =
        watched.stream()
            .filter(topic -> topic.state().acceptsWrites() && lateOffsets(round, topic) > 0)
            .toList();
    Set<String> reversed = grown.isEmpty() ? Set.of() : round.mirrorsOfThisCluster();
    for (Mirrored topic : grown) {
      if (!reversed.contains(topic.name())) {
        round.note(
            Kind.LATE_WRITES,
            topic.name(),
            "the source has "
                + lateOffsets(round, topic)
                + " offsets beyond the switch, which were not copied");
      }
    }
  }

  private long lateOffsets(Round round, Mirrored topic) {
    List<Mirror.SwitchPoint> ends = topic.mirror().ends();
    return IntStream.range(0, round.partitions(topic).size())
        .mapToLong(
            i ->
                Math.max(
                    0,
                    sourceEnds.getOrDefault(new TopicPartition(topic.name(), i), 0L)
                        - (i < ends.size() ? ends.get(i).offset() : 0)))
        .sum();
  }
}
