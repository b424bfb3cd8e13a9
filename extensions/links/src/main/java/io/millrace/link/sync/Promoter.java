package io.millrace.link.sync;

import io.millrace.client.IsolationLevel;
import io.millrace.client.MillraceException;
import io.millrace.client.TopicPartition;
import io.millrace.client.network.Failures;
import io.millrace.link.cluster.Cluster;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.Statuses;
import io.millrace.link.sync.SyncReport.Kind;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.LinksImage.Mirrored;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.request.ChangeLink;
import io.millrace.metadata.request.EndPromotion;
import io.millrace.metadata.request.Result;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.acl.Acl;
import io.millrace.protocol.acl.AclFilter;
import io.millrace.protocol.acl.ResourceType;
import io.millrace.protocol.message.ChangeLinkRequest;
import io.millrace.protocol.message.ChangeLinkResponse;
import io.millrace.replication.mirror.MirrorStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides when a promotion loses nothing, and then lets its topics switch. */
final class Promoter {

  /** Also after a fence, which the brokers of the source learn of at different times. */
  private static final long STANDSTILL_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final GroupSync groups;
  private Map<Uuid, Long> fenced = Map.of();
  private Map<TopicPartition, Long> lastEnds = Map.of();
  private long stillSinceNanos;

  Promoter(GroupSync groups) {
    this.groups = groups;
  }

  void advance(Round round, Statuses statuses, boolean hasAllTopics) {
    Link link = round.link();
    Link.Promotion promotion = link.promotion();
    List<Mirrored> topics = round.topics(Mirror.State.PROMOTING::equals);
    if (promotion == null
        || !link.equals(round.local().image().links().byName().get(link.name()))) {
      lastEnds = Map.of();
      return;
    }
    String refusal = conflict();
    // A refusal is shown with the topics. Without any, the promotion waits and the notes say why.
    if (promotion.wholeLink() && !topics.isEmpty() && TopicSync.hasTakenTopics(round)) {
      refusal =
          "other topics were not copied, because their names are taken here ('millrace link status' lists them). Delete them, or leave them out with 'millrace link alter'";
    }
    if (refusal == null && promotion.fenceSource() && groups.sawAllGroups()) {
      refusal = fence(round, topics);
    }
    if (refusal != null
        || ((hasAllTopics || !promotion.wholeLink()) && isReady(round, topics, statuses))) {
      round
          .local()
          .submit(new EndPromotion(link.name(), EndPromotion.versionsOf(topics), refusal))
          .join();
    }
  }

  /** It names no group, because it is shown with a topic. */
  private @Nullable String conflict() {
    return groups.outcomes().stream().anyMatch(GroupCopy.Outcome::needsChoice)
        ? "groups are used in both clusters. Say whose offsets count, with --conflicts source or --conflicts target"
        : null;
  }

  /** Returns why the source cannot be fenced, or null. */
  private @Nullable String fence(Round round, List<Mirrored> topics) {
    if (!fenced.equals(EndPromotion.versionsOf(topics))
        && topics.stream().allMatch(round::isIntact)) {
      try {
        if (!fence(
            round.source(), round.link().name(), topics.stream().map(Mirrored::name).toList())) {
          return "the source cannot be fenced, because a topic has no ACL yet, and its first one could lock out its readers. Stop the producers, and promote without --fence-source";
        }
      } catch (MillraceException | CompletionException failure) {
        if (Failures.of(failure).isRetriable()) {
          throw failure;
        }
        return "the source cannot be fenced ("
            + Failures.of(failure).error()
            + "). That needs Alter on its cluster, and ACLs in Kafka. Stop the producers, and promote without --fence-source";
      }
      fenced = EndPromotion.versionsOf(topics);
      lastEnds = Map.of();
    }
    return null;
  }

  /** Returns false if that is unsafe: Kafka may allow everything on a topic while it has no ACL. */
  private static boolean fence(Cluster source, String link, List<String> topics) {
    try {
      var answer =
          (ChangeLinkResponse)
              source
                  .ask(
                      ChangeLinkRequest.builder()
                          .link(link)
                          .action(ChangeLink.Action.FENCE.name())
                          .topics(topics)
                          .build())
                  .join();
      LocalCluster.require(
          new Result(ErrorCode.forCode(answer.errorCode()), answer.errorMessage()));
    } catch (MillraceException | CompletionException failure) {
      if (Failures.of(failure).error() != ErrorCode.UNSUPPORTED_VERSION) {
        throw failure;
      }
      var guarded =
          source.admin().describeAcls(AclFilter.ALL).join().stream()
              .map(Acl::pattern)
              .filter(pattern -> pattern.type() == ResourceType.TOPIC)
              .toList();
      if (!topics.stream()
          .allMatch(topic -> guarded.stream().anyMatch(pattern -> pattern.matches(topic)))) {
        return false;
      }
      source.admin().createAcls(topics.stream().map(AccessSync::fence).toList()).join();
    }
    return true;
  }

  private boolean isReady(Round round, List<Mirrored> topics, Statuses statuses) {
    boolean groupsAreReady = areGroupsReady(round);
    if (!areRecordsReady(round, topics, statuses) || !groupsAreReady) {
      return false;
    }
    groups.copy(round, statuses, true);
    return conflict() == null && areGroupsReady(round) && areRecordsReady(round, topics, statuses);
  }

  private boolean areGroupsReady(Round round) {
    var waiting = groups.outcomes().stream().filter(one -> one.obstacle() != null).toList();
    for (GroupCopy.Outcome one : waiting) {
      String id = one.group().groupId();
      round
          .notes()
          .add(
              new SyncReport.Note(
                  Kind.WAITING,
                  "",
                  id,
                  "waiting for group %.200s: %s".formatted(id, one.obstacle())));
    }
    if (groups.hasNewlyMissing()) {
      round.note(Kind.WAITING, "", "checking the offsets that the source has just deleted");
    }
    return waiting.isEmpty() && groups.sawAllGroups() && !groups.hasNewlyMissing();
  }

  private boolean areRecordsReady(Round round, List<Mirrored> topics, Statuses statuses) {
    var stable = round.sourceEnds(topics, IsolationLevel.READ_COMMITTED);
    var ends = round.sourceEnds(topics, IsolationLevel.READ_UNCOMMITTED);
    boolean areEqual = true;
    for (Mirrored topic : topics) {
      String obstacle = obstacle(round, topic, statuses.of(topic.topic()), stable, ends);
      if (obstacle != null) {
        round.note(Kind.WAITING, topic.name(), "waiting for " + obstacle);
        areEqual = false;
      }
    }
    long now = round.local().clock().monotonicNanos();
    if (!ends.equals(lastEnds)) {
      lastEnds = ends;
      stillSinceNanos = now;
    }
    boolean standsStill = topics.isEmpty() || now - stillSinceNanos >= STANDSTILL_NANOS;
    if (areEqual && !standsStill) {
      round.note(Kind.WAITING, "", "checking that the source gets no more writes");
    }
    return areEqual && standsStill;
  }

  private @Nullable String obstacle(
      Round round,
      Mirrored topic,
      List<MirrorStatus> partitions,
      Map<TopicPartition, Long> stable,
      Map<TopicPartition, Long> ends) {
    if (!round.isIntact(topic) || round.partitions(topic).size() != partitions.size()) {
      return "the same partitions as in the source";
    }
    for (MirrorStatus status : partitions) {
      var id = new TopicPartition(topic.name(), status.partition());
      Long end = ends.get(id);
      if (end == null) {
        return "the source's leader of partition " + id.partition();
      }
      if (!end.equals(lastEnds.getOrDefault(id, end))) {
        return "the producers in the source to stop";
      }
      if (!end.equals(stable.get(id))) {
        return "the end of a transaction in partition " + id.partition();
      }
      if (status.end() != end || status.lagMs() != 0 || !status.problem().isEmpty()) {
        return "the copy of partition %s, which is at offset %s of %s"
            .formatted(id.partition(), Math.max(0, status.end()), end);
      }
    }
    return null;
  }
}
