package io.millrace.console.monitor;

import io.millrace.concurrent.Clock;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.kv.QuorumStatus;
import io.millrace.metadata.request.DescribeQuorum;
import io.millrace.server.Node;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What probes and metrics know of the cluster. Cached, because anyone may probe at any rate. Any
 * thread.
 */
public final class ClusterState {
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long ALIVE_MILLIS = 2_000;

  private final Clock clock;
  private @Nullable ReplicaCensus census;
  private long censusRevision;
  private @Nullable CompletableFuture<Optional<QuorumStatus>> quorum;
  private long askedNanos;

  public ClusterState(Clock clock) {
    this.clock = clock;
  }

  synchronized ReplicaCensus replicas(Node node) {
    MetadataImage image = node.image();
    if (census == null || censusRevision != image.revision()) {
      census =
          ReplicaCensus.of(
              image, node.config().quorum().nodeId(), node.config().topicConfigDefaults());
      censusRevision = image.revision();
    }
    return census;
  }

  /** Empty if no controller answers. Otherwise the node's image is as new as the answer. */
  synchronized CompletableFuture<Optional<QuorumStatus>> quorum(Node node) {
    if (quorum == null || (quorum.isDone() && clock.monotonicNanos() - askedNanos > FRESH_NANOS)) {
      askedNanos = clock.monotonicNanos();
      quorum =
          node.metadata()
              .client()
              .send(new DescribeQuorum(), TIMEOUT_NANOS)
              .copy()
              .orTimeout(TIMEOUT_NANOS, TimeUnit.NANOSECONDS)
              .handle(
                  (answer, failure) ->
                      Optional.ofNullable(answer).map(DescribeQuorum.Response::status));
    }
    return quorum;
  }

  static List<Integer> liveVoters(QuorumStatus quorum) {
    return quorum.voters().stream()
        .filter(
            voter ->
                voter.nodeId() == quorum.leaderId()
                    || (voter.sinceContactMillis() >= 0
                        && voter.sinceContactMillis() < ALIVE_MILLIS))
        .map(QuorumStatus.Voter::nodeId)
        .toList();
  }
}
