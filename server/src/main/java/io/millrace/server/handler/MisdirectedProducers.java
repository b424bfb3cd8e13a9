package io.millrace.server.handler;

import io.millrace.api.Internal;
import io.millrace.concurrent.Clock;
import io.millrace.health.Check;
import io.millrace.health.Finding;
import io.millrace.health.Subject;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.millrace.server.network.Peer;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds producers that keep sending a partition's records to this broker although another broker
 * leads it. Such a producer is told once in a while that the partition has no leader, which makes
 * librdkafka 2.0 drop its wrong choice. If the writes continue, the producer becomes a finding. See
 * docs/design/controller.md. Any thread.
 */
@Internal
public final class MisdirectedProducers {
  static final int MAX_CLIENTS = 256;
  static final int MAX_PARTITIONS_PER_CLIENT = 32;
  private static final int MAX_CLIENT_ID_LENGTH = 100;

  // Refusals are counted at most once a second, so that a burst after an election counts as one.
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final int REFUSALS_PER_HIDDEN_LEADER = 5;
  private static final int REFUSALS_FOR_FINDING = 20;

  private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** In a full table, an entry that has been silent for this long makes room for a new one. */
  private static final long REPLACE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * @param connection tells apart the clients of a machine, which often share an id. It is null for
   *     acks=0, where each refusal closes the connection.
   */
  private record Client(@Nullable Peer connection, InetAddress address, String id) {}

  /**
   * @param topic the name that the client uses, which may be that of a {@link QueueView}
   */
  private record Partition(String topic, int index) {}

  private static final class Writes {
    final Map<Partition, Refusals> refused = new LinkedHashMap<>();
    String remote = "";
    long lastNanos;
  }

  /** The refusals of one client's writes to one partition, during one leader epoch. */
  private static final class Refusals {
    final int leaderEpoch;
    final long firstNanos;
    long lastNanos;
    int count = 1;
    int countWhenHidden;

    Refusals(int leaderEpoch, long now) {
      this.leaderEpoch = leaderEpoch;
      this.firstNanos = now;
      this.lastNanos = now;
    }
  }

  private final int nodeId;
  private final Supplier<MetadataImage> image;
  private final Clock clock;

  /** Guarded by this. The client that has been silent for the longest time comes first. */
  private final Map<Client, Writes> clients = new LinkedHashMap<>();

  public MisdirectedProducers(int nodeId, Supplier<MetadataImage> image, Clock clock) {
    this.nodeId = nodeId;
    this.image = image;
    this.clock = clock;
  }

  /** Takes note of a refused write, if the client has sent it to the wrong broker. */
  public void refused(
      RequestContext context, short acks, String topic, int index, ErrorCode error) {
    if (error != ErrorCode.NOT_LEADER_OR_FOLLOWER && error != ErrorCode.KAFKA_STORAGE_ERROR) {
      return;
    }
    Partition partition = new Partition(topic, index);
    PartitionImage state = ledElsewhere(partition);
    if (state != null) {
      count(client(context, acks != 0), context.remote(), partition, state.leaderEpoch());
    }
  }

  private synchronized void count(Client client, String remote, Partition partition, int epoch) {
    long now = clock.monotonicNanos();
    Writes writes = clients.remove(client);
    if (writes == null) {
      if (!makeRoom(clients, MAX_CLIENTS, one -> now - one.lastNanos)) {
        return;
      }
      writes = new Writes();
    }
    clients.put(client, writes);
    writes.remote = remote;
    writes.lastNanos = now;

    Refusals refusals = writes.refused.get(partition);
    if (refusals != null && isCurrent(refusals, epoch, now)) {
      if (now - refusals.lastNanos >= SECOND) {
        refusals.count++;
        refusals.lastNanos = now;
        writes.refused.remove(partition);
        writes.refused.put(partition, refusals);
      }
      return;
    }
    writes.refused.remove(partition);
    if (makeRoom(writes.refused, MAX_PARTITIONS_PER_CLIENT, one -> now - one.lastNanos)) {
      writes.refused.put(partition, new Refusals(epoch, now));
    }
  }

  /** Active entries stay, or a crowd of producers would keep each other from being noticed. */
  private static <V> boolean makeRoom(Map<?, V> table, int limit, ToLongFunction<V> silentNanos) {
    Iterator<V> oldest = table.values().iterator();
    if (table.size() >= limit && silentNanos.applyAsLong(oldest.next()) >= REPLACE_NANOS) {
      oldest.remove();
    }
    return table.size() < limit;
  }

  /** The same route. If it is that of Metadata, it hides leaders from misdirected producers. */
  public Route<?> addTo(Route<?> route) {
    if (route.key() != ApiKey.METADATA) {
      return route;
    }
    Route<MetadataRequest> metadata = route.as(MetadataRequest.class);
    return metadata.handledBy(
        (context, request) -> {
          CompletableFuture<Reply> answer = metadata.handler().handle(context, request);
          return writesOf(context).isEmpty()
              ? answer
              : answer.thenApply(reply -> hideLeaders(context, reply));
        });
  }

  private Reply hideLeaders(RequestContext context, Reply reply) {
    if (!(reply.message() instanceof MetadataResponse response)) {
      return reply;
    }
    Set<String> described = new HashSet<>();
    response.topics().forEach(topic -> described.add(Objects.toString(topic.name(), "")));
    Set<Partition> hidden = takeDue(context, described);
    if (hidden.isEmpty()) {
      return reply;
    }
    List<MetadataResponseTopic> topics =
        response.topics().stream().map(topic -> withoutLeaders(topic, hidden)).toList();
    return Reply.of(response.toBuilder().topics(topics).build());
  }

  private synchronized Set<Partition> takeDue(RequestContext context, Set<String> topics) {
    long now = clock.monotonicNanos();
    Set<Partition> due = new HashSet<>();
    for (Writes writes : writesOf(context)) {
      forgetEnded(writes, now);
      writes.refused.forEach(
          (partition, refusals) -> {
            if (topics.contains(partition.topic())
                && refusals.count - refusals.countWhenHidden >= REFUSALS_PER_HIDDEN_LEADER) {
              refusals.countWhenHidden = refusals.count;
              due.add(partition);
            }
          });
    }
    return due;
  }

  private static MetadataResponseTopic withoutLeaders(
      MetadataResponseTopic topic, Set<Partition> hidden) {
    String name = Objects.toString(topic.name(), "");
    List<MetadataResponsePartition> partitions = new ArrayList<>(topic.partitions());
    partitions.replaceAll(
        one ->
            hidden.contains(new Partition(name, one.partitionIndex()))
                ? one.toBuilder()
                    .errorCode(ErrorCode.LEADER_NOT_AVAILABLE.code())
                    .leaderId(PartitionImage.NO_LEADER)
                    .build()
                : one);
    return topic.toBuilder().partitions(partitions).build();
  }

  private synchronized List<Writes> writesOf(RequestContext context) {
    List<Writes> found = new ArrayList<>(0);
    for (Client client : List.of(client(context, true), client(context, false))) {
      Writes writes = clients.get(client);
      if (writes != null) {
        found.add(writes);
      }
    }
    return found;
  }

  /** Gives one finding for each producer and topic, so that none names a second topic. */
  public void report(Consumer<Finding> out) {
    findings().forEach(out);
  }

  private synchronized List<Finding> findings() {
    long now = clock.monotonicNanos();
    clients.values().forEach(writes -> forgetEnded(writes, now));
    clients.values().removeIf(writes -> writes.refused.isEmpty());
    clients.keySet().removeIf(one -> one.connection() != null && !one.connection().isOpen());
    List<Finding> findings = new ArrayList<>();
    clients.forEach(
        (client, writes) -> {
          Set<String> topics = new HashSet<>();
          writes.refused.forEach(
              (partition, refusals) -> {
                if (refusals.count >= REFUSALS_FOR_FINDING && topics.add(partition.topic())) {
                  findings.add(finding(client, writes.remote, partition, refusals));
                }
              });
        });
    return findings;
  }

  private Finding finding(Client client, String remote, Partition partition, Refusals refusals) {
    return Check.CLIENT_MISDIRECTED.found(
        Subject.ofReplica(nodeId, QueueView.topicOf(partition.topic())),
        "Client '%s' at %s has written to %s-%s on broker %s for %s s, but another broker leads it"
            .formatted(
                // A client chooses its id, which ends up in terminals, logs and web pages.
                client.id().replaceAll("[^\\w .:@/+=-]", "?"),
                remote.substring(remote.indexOf('/') + 1), // without the host name, if any
                partition.topic(),
                partition.index(),
                nodeId,
                TimeUnit.NANOSECONDS.toSeconds(refusals.lastNanos - refusals.firstNanos)));
  }

  private void forgetEnded(Writes writes, long now) {
    writes
        .refused
        .entrySet()
        .removeIf(
            one -> {
              PartitionImage state = ledElsewhere(one.getKey());
              return state == null || !isCurrent(one.getValue(), state.leaderEpoch(), now);
            });
  }

  private static boolean isCurrent(Refusals refusals, int leaderEpoch, long now) {
    return refusals.leaderEpoch == leaderEpoch && now - refusals.lastNanos < FORGET_NANOS;
  }

  /** Null unless another broker leads the partition: otherwise the client is not at fault. */
  private @Nullable PartitionImage ledElsewhere(Partition partition) {
    TopicImage topic = image.get().topics().topic(QueueView.topicOf(partition.topic()));
    PartitionImage state = topic == null ? null : topic.partition(partition.index());
    return state != null && state.hasLeader() && state.leader() != nodeId ? state : null;
  }

  private static Client client(RequestContext context, boolean byConnection) {
    String id = Objects.toString(context.clientId(), "");
    return new Client(
        byConnection ? context.peer() : null,
        context.identity().address(),
        id.substring(0, Math.min(id.length(), MAX_CLIENT_ID_LENGTH)));
  }
}
