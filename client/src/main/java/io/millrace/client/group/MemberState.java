package io.millrace.client.group;

import io.millrace.client.GroupConfig;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest.TopicPartitions;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of this member (KIP-848) and the content of its next heartbeat. Uses no I/O and no
 * clock.
 *
 * <pre>
 *   OUT --subscribe--> JOINING --answer--> MEMBER --subscribe--> MEMBER
 *                        ^  ^                |
 *                        |  '---told---- LOST &lt;-- fenced, unknown, or the application was too slow
 *   any --leave--> OUT   any --a permanent error--> FAILED --subscribe--> JOINING
 * </pre>
 *
 * <p>A heartbeat contains only the changes since the last answered one. After a failure it contains
 * everything, because it is unknown what has arrived.
 *
 * <p>The coordinator gives a partition to others as soon as a heartbeat does not list it. So a
 * heartbeat lists all partitions that the application may read: those that it has not released yet,
 * and those that it was or will be asked to add. Released partitions are reported at once, because
 * other members wait for them.
 */
final class MemberState {

  static final int JOIN_EPOCH = 0;
  static final int LEAVE_EPOCH = -1;
  static final int STATIC_LEAVE_EPOCH = -2;

  enum Phase {
    OUT,
    JOINING,
    MEMBER,
    LOST,
    FAILED
  }

  private final GroupConfig config;
  private final @Nullable String rack;
  private final String memberId;
  private Phase phase = Phase.OUT;
  private volatile int epoch = JOIN_EPOCH; // written on the loop, read by any thread
  private Subscription wanted = new Subscription(Set.of(), null);
  private @Nullable Subscription sent;
  private Set<GroupPartition> owned = Set.of();
  private Set<GroupPartition> taking = Set.of();
  private Map<Uuid, Set<Integer>> reported = Map.of();
  private Map<Uuid, Set<Integer>> target = Map.of();
  private boolean sayAll;

  MemberState(GroupConfig config, String rack, String memberId) {
    this.config = config;
    this.rack = rack.isEmpty() ? null : rack;
    this.memberId = memberId;
  }

  Phase phase() {
    return phase;
  }

  String memberId() {
    return memberId;
  }

  /** 0 while it is not a member. */
  int epoch() {
    return epoch;
  }

  Set<GroupPartition> owned() {
    return owned;
  }

  /** The target assignment from the coordinator. */
  Map<Uuid, Set<Integer>> target() {
    return target;
  }

  Subscription subscription() {
    return wanted;
  }

  void subscribe(Subscription subscription) {
    wanted = subscription;
    if (phase == Phase.OUT || phase == Phase.FAILED) {
      join();
    }
  }

  /** Whether the next heartbeat should be sent before the interval has passed. */
  boolean isUrgent() {
    return phase == Phase.JOINING
        || (phase == Phase.MEMBER && (sayAll || hasLetGo() || !wanted.equals(sent)));
  }

  /** Whether this member has released a partition that it last reported as owned. */
  private boolean hasLetGo() {
    Map<Uuid, Set<Integer>> now = held();
    return reported.entrySet().stream()
        .anyMatch(
            topic -> !now.getOrDefault(topic.getKey(), Set.of()).containsAll(topic.getValue()));
  }

  /** The partitions that the application may read without a new assignment from the coordinator. */
  private Map<Uuid, Set<Integer>> held() {
    Map<Uuid, Set<Integer>> held = new TreeMap<>();
    target.forEach((id, numbers) -> held.put(id, new TreeSet<>(numbers)));
    for (Set<GroupPartition> some : List.of(owned, taking)) {
      some.forEach(
          each ->
              held.computeIfAbsent(each.topicId(), id -> new TreeSet<>())
                  .add(each.partition().partition()));
    }
    return held;
  }

  boolean isBeating() {
    return phase == Phase.JOINING || phase == Phase.MEMBER;
  }

  /**
   * Builds the next heartbeat. Its content counts as delivered unless {@link #failed} is called.
   */
  ConsumerGroupHeartbeatRequest heartbeat() {
    boolean everything = phase == Phase.JOINING || sayAll;
    ConsumerGroupHeartbeatRequest.Builder request = base(epoch);
    if (everything) {
      request
          .rackId(rack)
          .rebalanceTimeoutMs((int) config.rebalanceTimeout().toMillis())
          .serverAssignor(config.assignor());
    }
    Subscription before = sent;
    if (everything || before == null || !before.topics().equals(wanted.topics())) {
      request.subscribedTopicNames(wanted.sorted());
    }
    String pattern = wanted.pattern();
    String patternBefore = before == null ? null : before.pattern();
    if ((everything && pattern != null) || !Objects.equals(pattern, patternBefore)) {
      request.subscribedTopicRegex(pattern == null ? "" : pattern);
    }
    Map<Uuid, Set<Integer>> held = held();
    if (everything || !held.equals(reported)) {
      request.topicPartitions(messageOf(held));
    }
    sent = wanted;
    reported = held;
    sayAll = false;
    return request.build();
  }

  /** The heartbeat that leaves the group; a static member leaves only temporarily. */
  ConsumerGroupHeartbeatRequest farewell() {
    return base(config.instanceId() == null ? LEAVE_EPOCH : STATIC_LEAVE_EPOCH).build();
  }

  private ConsumerGroupHeartbeatRequest.Builder base(int withEpoch) {
    return ConsumerGroupHeartbeatRequest.builder()
        .groupId(config.groupId())
        .memberId(memberId)
        .memberEpoch(withEpoch)
        .instanceId(config.instanceId());
  }

  private static List<TopicPartitions> messageOf(Map<Uuid, Set<Integer>> partitions) {
    List<TopicPartitions> topics = new ArrayList<>();
    partitions.forEach(
        (id, numbers) ->
            topics.add(
                TopicPartitions.builder().topicId(id).partitions(List.copyOf(numbers)).build()));
    return topics;
  }

  /** A heartbeat was answered without an error. */
  void answered(ConsumerGroupHeartbeatResponse response) {
    if (!isBeating()) {
      return;
    }
    phase = Phase.MEMBER;
    epoch = response.memberEpoch();
    ConsumerGroupHeartbeatResponse.Assignment assignment = response.assignment();
    if (assignment != null) {
      Map<Uuid, Set<Integer>> next = new TreeMap<>();
      assignment
          .topicPartitions()
          .forEach(topic -> next.put(topic.topicId(), Set.copyOf(topic.partitions())));
      target = next;
    }
  }

  /** A heartbeat failed, and may or may not have arrived. */
  void failed() {
    sayAll = true;
  }

  /** Notes the partitions offered to the application, which may start reading them at any time. */
  void takes(Set<GroupPartition> partitions) {
    taking = Set.copyOf(partitions);
  }

  /** Notes the partitions that the application owns after a completed round. */
  void nowOwns(Set<GroupPartition> partitions) {
    if (phase == Phase.MEMBER) {
      owned = Set.copyOf(partitions);
      taking = Set.of();
    }
  }

  /**
   * Handles the loss of the membership, after the member was removed or has left.
   *
   * @return whether the application must be notified; otherwise the member rejoins immediately
   */
  boolean lost(boolean evenWithoutPartitions) {
    boolean mustTell = evenWithoutPartitions || !owned.isEmpty();
    forget();
    if (mustTell) {
      phase = Phase.LOST;
    } else {
      join();
    }
    return mustTell;
  }

  /** Rejoins after the application was notified of the lost partitions. */
  void told() {
    if (phase == Phase.LOST) {
      join();
    }
  }

  void failedForGood() {
    forget();
    phase = Phase.FAILED;
  }

  void left() {
    forget();
    phase = Phase.OUT;
  }

  private void join() {
    forget();
    phase = Phase.JOINING;
  }

  private void forget() {
    epoch = JOIN_EPOCH;
    owned = Set.of();
    taking = Set.of();
    reported = Map.of();
    target = Map.of();
    sent = null;
    sayAll = false;
  }

  /** The owned partitions that are no longer in the target assignment. */
  Set<GroupPartition> toRevoke() {
    Set<GroupPartition> gone = new HashSet<>();
    for (GroupPartition each : owned) {
      if (!target.getOrDefault(each.topicId(), Set.of()).contains(each.partition().partition())) {
        gone.add(each);
      }
    }
    return gone;
  }
}
