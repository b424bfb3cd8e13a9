package io.millrace.link.sync;

import io.millrace.client.Admin;
import io.millrace.client.GroupListing;
import io.millrace.client.GroupListings;
import io.millrace.client.GroupType;
import io.millrace.client.LinkDescription.Group;
import io.millrace.client.LinkDescription.GroupState;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.TopicPartition;
import io.millrace.client.network.Failures;
import io.millrace.concurrent.Futures;
import io.millrace.link.cluster.Cluster;
import io.millrace.link.cluster.Statuses;
import io.millrace.metadata.image.LinksImage.Mirrored;
import io.millrace.metadata.image.Mirror;
import io.millrace.replication.mirror.MirrorStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies the offsets of a link's groups. {@link GroupCopy} has the rules. */
final class GroupSync {

  private static final int GROUPS_AT_ONCE = 200;

  /** Unchanged offsets are written again, or they would expire as soon as the link is deleted. */
  private static final long RENEWAL_MS = TimeUnit.HOURS.toMillis(1);

  private final Map<String, Group> states = new TreeMap<>();
  private final Map<String, Map<TopicPartition, Long>> written = new HashMap<>();
  private final OffsetMemory memory = new OffsetMemory();
  private List<GroupCopy.Outcome> outcomes = List.of();
  private Map<String, Set<TopicPartition>> missing = new HashMap<>();
  private Map<String, Set<TopicPartition>> missingLastRound = Map.of();
  private boolean hasNewlyMissing;
  private boolean sawAllGroups;
  private long copiedMs = -1;
  private long renewedMs;
  private boolean renews;
  private List<GroupListing> lastGroups = List.of();

  /** They stay as they were when the link stops copying, so that a failover can show them. */
  List<Group> states() {
    return List.copyOf(states.values());
  }

  /** Any thread. */
  SourceOffsets sourceOffsets() {
    return memory.snapshot();
  }

  long copiedMs() {
    return copiedMs;
  }

  List<GroupCopy.Outcome> outcomes() {
    return outcomes;
  }

  /** Those that had offsets in the mirrors in the last round. */
  List<String> shareGroups() {
    var readers = outcomes.stream().map(one -> one.group().groupId()).collect(Collectors.toSet());
    return lastGroups.stream()
        .filter(one -> one.type() == GroupType.SHARE)
        .map(GroupListing::groupId)
        .filter(readers::contains)
        .toList();
  }

  /** Whether the source has just deleted offsets of a topic that is being promoted. */
  boolean hasNewlyMissing() {
    return hasNewlyMissing;
  }

  boolean sawAllGroups() {
    return sawAllGroups;
  }

  /**
   * @param isLast whether a promotion is ready to switch, and so settles the conflicts
   */
  void copy(Round round, Statuses statuses, boolean isLast) {
    Map<TopicPartition, GroupCopy.Target> targets = targets(round, statuses);
    memory.keepTopics(round.topics(any -> true));
    outcomes = new ArrayList<>();
    if (!isLast) { // the last copy is the second of its round
      missingLastRound = missing;
      missing = new HashMap<>();
      hasNewlyMissing = false;
    }
    sawAllGroups = targets.isEmpty() || round.link().settings().groups().isEmpty();
    if (sawAllGroups) {
      return;
    }
    long beganMs = round.local().clock().wallMillis();
    GroupListings listed = round.source().admin().listGroups().join();
    Selection selection = new Selection(round.link().settings());
    List<GroupListing> groups =
        withVanished(listed.groups()).filter(one -> selection.hasGroup(one.groupId())).toList();
    lastGroups = groups;
    renews = Math.abs(beganMs - renewedMs) > RENEWAL_MS;
    renewedMs = renews ? beganMs : renewedMs;
    for (List<GroupListing> batch : batches(groups)) {
      copy(round, batch, targets, isLast);
    }
    sawAllGroups = listed.isComplete();
    if (sawAllGroups) {
      states.clear();
      Set<String> ids = groups.stream().map(GroupListing::groupId).collect(Collectors.toSet());
      written.keySet().retainAll(ids);
      memory.keepGroups(ids, targets.keySet());
      if (outcomes.stream().noneMatch(one -> one.group().state() == GroupState.FAILED)) {
        targets.values().forEach(target -> memory.sawAllGroupsOf(target.topicId()));
      }
      copiedMs = beganMs;
    } else {
      round.note(
          SyncReport.Kind.PROBLEM, "", "some brokers of the source do not list their groups");
    }
    outcomes.forEach(outcome -> states.put(outcome.group().groupId(), outcome.group()));
  }

  /**
   * Only a request for its offsets tells a deleted group from one that the link may no longer see.
   */
  private Stream<GroupListing> withVanished(List<GroupListing> listed) {
    Set<String> ids = listed.stream().map(GroupListing::groupId).collect(Collectors.toSet());
    return Stream.concat(
        listed.stream(),
        lastGroups.stream()
            .filter(one -> !ids.contains(one.groupId()) && one.type() != GroupType.SHARE)
            .filter(one -> !written.getOrDefault(one.groupId(), Map.of()).isEmpty()));
  }

  private static Map<TopicPartition, GroupCopy.Target> targets(Round round, Statuses statuses) {
    Map<TopicPartition, GroupCopy.Target> targets = new HashMap<>();
    for (Mirrored topic : round.intactTopics(Mirror.State::copies)) {
      var ends = topic.mirror().ends();
      for (MirrorStatus status : statuses.of(topic.topic())) {
        int index = status.partition();
        targets.put(
            new TopicPartition(topic.name(), index),
            new GroupCopy.Target(
                topic.id(),
                status.end(),
                index < ends.size() ? ends.get(index).offset() : -1,
                topic.state() == Mirror.State.PROMOTING));
      }
    }
    return targets;
  }

  private void copy(
      Round round,
      List<GroupListing> groups,
      Map<TopicPartition, GroupCopy.Target> targets,
      boolean isLast) {
    // This cluster is read first: what another coordinator wrote cannot be newer than the source
    // then.
    var here = offsets(round.local().client(), groups, false);
    Futures.all(here).exceptionally(some -> List.of()).join();
    var there = offsets(round.source(), groups, isLast);
    List<CompletableFuture<Optional<GroupCopy.Outcome>>> copies = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      String id = groups.get(i).groupId();
      var copied = written.computeIfAbsent(id, group -> new HashMap<>());
      try {
        var original = there.get(i).join();
        var certain = withoutNewlyMissing(id, original.keySet(), targets);
        memory.saw(id, original, certain.keySet());
        var copy = new GroupCopy(round, groups.get(i), certain, copied, renews);
        copies.add(copy.run(original, here.get(i).join(), isLast));
      } catch (CompletionException failure) {
        String why = "its offsets cannot be read: " + Failures.of(failure).error();
        outcomes.add(new GroupCopy.Outcome(new Group(id, GroupState.FAILED, why), false, why));
      }
    }
    copies.forEach(copy -> copy.join().ifPresent(outcomes::add));
  }

  /**
   * Leaves out the partitions whose offsets have just disappeared from the source. The next round
   * shows whether they went with their topic, in which case the mirror keeps them.
   */
  private Map<TopicPartition, GroupCopy.Target> withoutNewlyMissing(
      String group, Set<TopicPartition> there, Map<TopicPartition, GroupCopy.Target> targets) {
    Set<TopicPartition> before = missingLastRound.getOrDefault(group, Set.of());
    Set<TopicPartition> now =
        written.getOrDefault(group, Map.of()).keySet().stream()
            .filter(id -> !there.contains(id))
            .collect(Collectors.toSet());
    missing.put(group, now);
    if (before.containsAll(now)) {
      return targets;
    }
    var rest = new HashMap<>(targets);
    for (TopicPartition id : now) {
      GroupCopy.Target leftOut = before.contains(id) ? null : rest.remove(id);
      hasNewlyMissing |= leftOut != null && leftOut.promoting();
    }
    return rest;
  }

  static List<List<GroupListing>> batches(List<GroupListing> groups) {
    List<List<GroupListing>> batches = new ArrayList<>();
    for (int i = 0; i < groups.size(); i += GROUPS_AT_ONCE) {
      batches.add(groups.subList(i, Math.min(groups.size(), i + GROUPS_AT_ONCE)));
    }
    return batches;
  }

  static List<CompletableFuture<Map<TopicPartition, OffsetAndMetadata>>> offsets(
      Cluster cluster, List<GroupListing> groups, boolean stable) {
    var committed =
        cluster.offsets(
            groups.stream()
                .filter(one -> one.type() != GroupType.SHARE)
                .map(GroupListing::groupId)
                .toList(),
            stable);
    return groups.stream()
        .map(
            one ->
                Objects.requireNonNullElseGet(
                    committed.get(one.groupId()),
                    () -> startOffsets(cluster.admin(), one.groupId())))
        .toList();
  }

  private static CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> startOffsets(
      Admin cluster, String group) {
    return cluster
        .shareGroupOffsets(group)
        .thenApply(
            starts ->
                starts.entrySet().stream()
                    .filter(one -> one.getValue() >= 0)
                    .collect(
                        Collectors.toMap(
                            Map.Entry::getKey, one -> new OffsetAndMetadata(one.getValue()))));
  }
}
