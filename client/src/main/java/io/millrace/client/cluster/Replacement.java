package io.millrace.client.cluster;

import io.millrace.client.BrokerInfo;
import io.millrace.client.TopicPartition;
import io.millrace.client.cluster.TopicView.PartitionView;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.RequestMessage;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Decides from the metadata whether it is useless to wait for a silent broker. Pure.
 *
 * @param before the metadata when the request was sent
 * @param now the metadata fetched after the request became overdue
 */
record Replacement(BrokerInfo broker, ClusterView before, ClusterView now) {

  /** Whether a retry of such a request would go to another broker. */
  boolean appliesTo(RequestMessage request, List<BrokerInfo> bootstrap) {
    if (isListed(broker)) {
      return request instanceof ProduceRequest produce
          ? hasLostPartitionOf(produce)
          : hasLostRole(request.apiKey());
    }
    // An unlisted bootstrap address may be an alias of a live broker. Treat it as gone only if
    // another bootstrap address is listed, which suggests that they are not aliases.
    return broker.id() >= 0 || bootstrap.stream().anyMatch(this::isListed);
  }

  private boolean isListed(BrokerInfo some) {
    return now.brokers().values().stream().anyMatch(each -> each.address().equals(some.address()));
  }

  /**
   * Whether a partition in this request has a new leader. Other partitions are ignored, because a
   * retry without idempotence can write duplicates.
   */
  private boolean hasLostPartitionOf(ProduceRequest request) {
    for (var topic : request.topicData()) {
      for (var data : topic.partitionData()) {
        BrokerInfo leader = now.leaderOf(new TopicPartition(topic.name(), data.index()));
        if (leader != null && leader.id() != broker.id()) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean hasLostRole(ApiKey api) {
    return switch (api) {
      case FETCH -> any(this::hasOtherLeader) || any(this::hasLeftInSync); // it may be a follower
      case LIST_OFFSETS,
          OFFSET_FOR_LEADER_EPOCH,
          DELETE_RECORDS,
          DESCRIBE_PRODUCERS,
          WRITE_TXN_MARKERS,
          DESCRIBE_SHARE_GROUP_OFFSETS,
          ALTER_SHARE_GROUP_OFFSETS ->
          any(this::hasOtherLeader);
      // Closing a share session loses the locks of all of its partitions.
      case SHARE_FETCH, SHARE_ACKNOWLEDGE ->
          any(this::hasOtherLeader) && !any((was, is) -> is.leader() == broker.id());
      default -> false;
    };
  }

  private boolean hasOtherLeader(PartitionView was, PartitionView is) {
    return was.leader() == broker.id()
        && is.leader() != broker.id()
        && is.leader() != TopicView.NO_LEADER;
  }

  private boolean hasLeftInSync(PartitionView was, PartitionView is) {
    return was.inSync().contains(broker.id()) && !is.inSync().contains(broker.id());
  }

  private boolean any(BiPredicate<PartitionView, PartitionView> change) {
    for (TopicView topic : before.topics().values()) {
      for (PartitionView was : topic.partitions()) {
        PartitionView is = now.partition(new TopicPartition(topic.name(), was.partition()));
        if (is != null && change.test(was, is)) {
          return true;
        }
      }
    }
    return false;
  }
}
