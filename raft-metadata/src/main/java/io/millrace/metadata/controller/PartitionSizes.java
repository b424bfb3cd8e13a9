package io.millrace.metadata.controller;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.placement.AutomaticMoves;
import io.millrace.metadata.placement.AutomaticMoves.Copy;
import io.millrace.metadata.request.ReportSizes;
import io.millrace.protocol.Uuid;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The last reported sizes of partitions, and the free space of brokers. A new controller has none
 * until brokers report them.
 */
@ConfinedTo("the controller loop")
final class PartitionSizes {

  private final Map<Uuid, Map<Integer, Long>> bytes = new HashMap<>();
  private final Set<Integer> reporters = new HashSet<>();

  /** The reported space, minus the partitions that are being copied to the broker. */
  private final Map<Integer, Long> room = new HashMap<>();

  /** The brokers that had copies in progress at their last report. */
  private final Set<Integer> copying = new HashSet<>();

  void clear() {
    copying.clear();
    bytes.clear();
    reporters.clear();
    room.clear();
  }

  void take(ReportSizes report, MetadataImage image) {
    reporters.add(report.brokerId());
    report
        .bytes()
        .forEach(
            (topic, sizes) -> bytes.computeIfAbsent(topic, id -> new HashMap<>()).putAll(sizes));
    bytes.keySet().removeIf(id -> image.topics().topic(id) == null);
    room.compute(report.brokerId(), (id, former) -> report.room());
    copying.remove(report.brokerId());
    // In full, because we do not know how much of them is on the disk already.
    for (Copy copy : AutomaticMoves.copies(image)) {
      if (copy.broker() == report.brokerId()) {
        copying.add(copy.broker());
        reserve(copy.broker(), of(copy.topic(), copy.partition()));
      }
    }
  }

  /** How many bytes a broker can receive, for those that have reported it. */
  Map<Integer, Long> room() {
    return Collections.unmodifiableMap(room);
  }

  /** The brokers that may have more room than {@link #room} says. */
  Set<Integer> copying() {
    return Collections.unmodifiableSet(copying);
  }

  /** Whether some partition would not fit on a broker. */
  boolean isTight(int broker) {
    long free = room.getOrDefault(broker, Long.MAX_VALUE);
    return bytes.values().stream()
        .flatMap(topic -> topic.values().stream())
        .anyMatch(size -> size > free);
  }

  /** Records that a broker will receive this many bytes. */
  void reserve(int broker, long size) {
    room.computeIfPresent(broker, (id, free) -> free - size);
  }

  /** Whether every active broker has reported. */
  boolean isComplete(MetadataImage image) {
    for (BrokerImage broker : image.cluster().brokers().values()) {
      if (broker.isActive() && !reporters.contains(broker.id())) {
        return false;
      }
    }
    return true;
  }

  /** The size of a replica; 0 if it is unknown. */
  long of(Uuid topic, int partition) {
    return bytes.getOrDefault(topic, Map.of()).getOrDefault(partition, 0L);
  }
}
