package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.record.LogEnd;
import io.millrace.metadata.request.ReportLogs;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Chooses the in-sync replicas after a recovery of the quorum. The recovered lists may be out of
 * date, so the brokers with the newest log are chosen. Pure.
 *
 * @param reports by broker
 * @param epoch the first leader epoch and partition epoch after the recovery
 */
record NewestLogRule(ClusterImage cluster, Map<Integer, ReportLogs> reports, int epoch) {

  /** The next state of a partition, and the end of the log that it continues with. */
  record Choice(PartitionImage state, LogEnd end) {}

  /** One choice for each partition, including those that only the brokers know. */
  List<Choice> choose(Uuid topicId, List<PartitionImage> known) {
    List<Choice> choices = new ArrayList<>();
    known.forEach(old -> choices.add(choose(topicId, old)));
    while (!ends(topicId, choices.size()).isEmpty()) {
      List<Integer> holders = List.copyOf(ends(topicId, choices.size()).keySet());
      choices.add(
          choose(
              topicId,
              new PartitionImage(
                  choices.size(), holders, holders, PartitionImage.NO_LEADER, 0, 0)));
    }
    return choices;
  }

  /** The reported logs of a partition, by broker. */
  Map<Integer, LogEnd> ends(Uuid topicId, int partition) {
    Map<Integer, LogEnd> ends = new TreeMap<>();
    for (ReportLogs report : reports.values()) {
      LogEnd end = report.endOf(topicId, partition);
      if (end != null) {
        ends.put(report.brokerId(), end);
      }
    }
    return ends;
  }

  private Choice choose(Uuid topicId, PartitionImage old) {
    Map<Integer, LogEnd> ends = ends(topicId, old.partition());
    LogEnd newest = ends.values().stream().max(LogEnd::compareTo).orElse(LogEnd.EMPTY);
    Predicate<Integer> wasElectable = id -> old.isr().contains(id) || old.eligible().contains(id);
    List<Integer> unknown = those(old.replicas(), id -> !ends.containsKey(id) && mayHaveMore(id));
    List<Integer> empty = those(old.replicas(), id -> !ends.containsKey(id) && !mayHaveMore(id));

    List<Integer> awaited = those(unknown, wasElectable);
    if (awaited.isEmpty() && ends.isEmpty()) {
      awaited = unknown;
    }
    boolean mayBeComplete =
        newest.epoch() > old.leaderEpoch() || ends.keySet().stream().anyMatch(wasElectable);
    if (!mayBeComplete && !awaited.isEmpty()) {
      return new Choice(next(old, awaited, empty), LogEnd.UNDECIDED);
    }
    if (ends.isEmpty()) {
      return new Choice(next(old, old.replicas(), empty), LogEnd.EMPTY);
    }
    return new Choice(
        next(old, those(ends.keySet(), id -> newest.equals(ends.get(id))), empty), newest);
  }

  private boolean mayHaveMore(int broker) {
    ReportLogs report = reports.get(broker);
    return report == null ? cluster.broker(broker) != null : !report.complete();
  }

  /** A broker to which the lost quorum has moved the partition replaces one without a log. */
  private PartitionImage next(PartitionImage old, List<Integer> isr, List<Integer> empty) {
    List<Integer> replicas = new ArrayList<>(old.replicas());
    Iterator<Integer> replaceable = empty.iterator();
    for (int newcomer : those(isr, id -> !old.replicas().contains(id))) {
      if (replaceable.hasNext()) {
        replicas.set(replicas.indexOf(replaceable.next()), newcomer);
      } else if (Collections.disjoint(replicas, isr)) {
        replicas.add(newcomer);
      }
    }
    return new PartitionImage(
        old.partition(),
        replicas,
        those(replicas, isr::contains),
        PartitionImage.NO_LEADER,
        epoch,
        epoch,
        replicas.equals(old.replicas()) ? old.reassignment() : null,
        List.of(),
        those(replicas, id -> empty.contains(id) || old.wiped().contains(id)),
        old.remote());
  }

  private static List<Integer> those(Collection<Integer> brokers, Predicate<Integer> condition) {
    return brokers.stream().filter(condition).toList();
  }
}
