package io.millrace.replication;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.ConfinedTo;
import io.millrace.concurrent.EventLoop;
import io.millrace.log.TopicPartitionId;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.replication.follower.CopyLimit;
import io.millrace.replication.follower.FetchTarget;
import io.millrace.replication.follower.FetchTarget.Purpose;
import io.millrace.replication.follower.FetcherConfig;
import io.millrace.replication.follower.ReplicaFetcher;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The fetchers of this broker: for each leader that it follows, one for each purpose. Those that
 * copy replicas that are far behind get much more with each fetch, and would otherwise delay the
 * records that producers are waiting for.
 */
@ConfinedTo("the registry's loop")
final class FetcherPool {

  private record Source(int leaderId, Purpose purpose) {}

  private record Assignment(Source source, FetchTarget target) {}

  private final EventLoop loop;
  private final FetcherSource connections;
  private final FetcherConfig config;
  private final Supplier<MetadataImage> image;
  private final ReplicationThrottle throttle;
  private final ClientActivity clients;
  private final Clock clock;
  private final Map<Source, ReplicaFetcher> fetchers = new LinkedHashMap<>();
  private final Map<TopicPartitionId, Assignment> assignments = new HashMap<>();

  /** How many targets each fetcher has. */
  private final Map<Source, Integer> targets = new HashMap<>();

  /** How many fetchers there are for each purpose. Their loops read it. */
  private final Map<Purpose, Integer> counts = new ConcurrentHashMap<>();

  FetcherPool(ReplicaContext context, EventLoop loop, FetcherSource connections) {
    this.loop = loop;
    this.connections = connections;
    this.throttle = context.followerThrottle();
    this.clients = context.clients();
    this.clock = context.clock();
    this.image = context.image();
    ReplicationConfig replication = context.config();
    this.config =
        new FetcherConfig(
            context.nodeId(),
            context.brokerEpoch(),
            replication.replicaFetchWaitMaxMs(),
            replication.replicaFetchMinBytes(),
            replication.replicaFetchMaxBytes(),
            replication.replicaFetchResponseMaxBytes(),
            replication.replicaFetchBackoffMs());
  }

  /** Starts to fetch for a target, in place of an earlier one of the same partition. */
  void assign(FetchTarget target) {
    assert loop.owns("assign");
    unassign(target.id());
    Source source = new Source(target.leaderId(), target.purpose());
    assignments.put(target.id(), new Assignment(source, target));
    targets.merge(source, 1, Integer::sum);
    fetchers.computeIfAbsent(source, this::start).add(target);
  }

  private ReplicaFetcher start(Source source) {
    counts.merge(source.purpose(), 1, Integer::sum);
    int leaderId = source.leaderId();
    return new ReplicaFetcher(
        leaderId,
        connections.loopFor(leaderId),
        connections.connect(leaderId),
        new CurrentFetcherConfig(config, image),
        limitFor(source.purpose()));
  }

  private CopyLimit limitFor(Purpose purpose) {
    return switch (purpose) {
      case FOLLOW -> CopyLimit.NONE;
      case CATCH_UP -> throttle;
      case MOVE -> pace(MovePace.Speed.GENTLE, purpose);
      case URGENT_MOVE -> pace(MovePace.Speed.URGENT, purpose);
    };
  }

  private MovePace pace(MovePace.Speed speed, Purpose purpose) {
    return new MovePace(
        speed,
        throttle,
        id -> throttle.appliesTo(id, config.nodeId()),
        clock,
        clients,
        () -> counts.getOrDefault(purpose, 0));
  }

  void unassign(TopicPartitionId id) {
    assert loop.owns("unassign");
    Assignment assignment = assignments.remove(id);
    if (assignment == null) {
      return;
    }
    ReplicaFetcher fetcher = fetchers.get(assignment.source());
    if (fetcher == null) {
      return;
    }
    fetcher.remove(assignment.target());
    if (targets.merge(assignment.source(), -1, Integer::sum) == 0) {
      fetchers.remove(assignment.source());
      counts.merge(assignment.source().purpose(), -1, Integer::sum);
      fetcher.close();
    }
  }

  void close() {
    assignments.clear();
    fetchers.values().forEach(ReplicaFetcher::close);
    fetchers.clear();
  }
}
