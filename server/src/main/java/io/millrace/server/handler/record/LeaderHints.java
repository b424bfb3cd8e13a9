package io.millrace.server.handler.record;

import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.server.handler.ClusterView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects the leaders of partitions for which a request came to the wrong broker, so that the
 * client finds them without a metadata request (KIP-951).
 */
final class LeaderHints {

  /** A leader and its epoch. */
  record Hint(int leaderId, int leaderEpoch) {}

  private final ClusterView view;
  private final boolean supported;
  private final Map<Integer, ClusterView.Reachable> endpoints = new LinkedHashMap<>();

  LeaderHints(MetadataImage image, String listener, boolean supported) {
    this.view = new ClusterView(image, listener);
    this.supported = supported;
  }

  /** The hint that goes with an error, or null. */
  @Nullable Hint hint(ErrorCode error, @Nullable TopicImage topic, int partition) {
    if (!supported
        || topic == null
        || (error != ErrorCode.NOT_LEADER_OR_FOLLOWER && error != ErrorCode.FENCED_LEADER_EPOCH)) {
      return null;
    }
    PartitionImage state = topic.partition(partition);
    if (state == null || !state.hasLeader()) {
      return null;
    }
    ClusterView.Reachable leader = view.broker(state.leader());
    if (leader == null) {
      return null;
    }
    endpoints.put(state.leader(), leader);
    return new Hint(state.leader(), state.leaderEpoch());
  }

  /** Like {@link #hint}, with -1 for both if there is none. */
  Hint hintOrUnknown(ErrorCode error, Uuid topicId, int partition) {
    Hint hint = hint(error, view.image().topics().topic(topicId), partition);
    return hint == null ? new Hint(-1, -1) : hint;
  }

  /** Creates the API-specific message type. */
  interface EndpointFactory<T> {
    T create(int nodeId, String host, int port, @Nullable String rack);
  }

  /** The addresses of the leaders in the hints so far. */
  <T> List<T> endpoints(EndpointFactory<T> factory) {
    if (endpoints.isEmpty()) { // the common case; avoids the cost of a stream
      return List.of();
    }
    return endpoints.values().stream()
        .map(
            leader ->
                factory.create(
                    leader.broker().id(),
                    leader.endpoint().host(),
                    leader.endpoint().port(),
                    leader.broker().rack()))
        .toList();
  }
}
