package io.millrace.server.handler.record;

import io.millrace.coordinator.share.ShareCall;
import io.millrace.coordinator.share.SharePartitions;
import io.millrace.coordinator.share.ShareReply;
import io.millrace.coordinator.share.partition.Acknowledgement;
import io.millrace.coordinator.share.state.SharePartitionKey;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.record.DeadLetterFormat;
import io.millrace.server.network.ClientSoftware;
import io.millrace.server.network.Peer;
import io.millrace.server.network.RequestContext;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What ShareFetch and ShareAcknowledge have in common. A partition may appear several times in a
 * request, as librdkafka sends it. Filled on the connection's loop, and only read after {@link
 * #submit}.
 */
final class ShareRequest {
  private static final int MAX_MEMBER_ID_LENGTH = 36;
  private static final List<Acknowledgement.Type> TYPES =
      List.copyOf(EnumSet.range(Acknowledgement.Type.GAP, Acknowledgement.Type.RENEW));

  /** More than a member can hold with any usual lock limit. Bounds the memory of a request. */
  private static final int MAX_RANGES = 500_000;

  /** The key of the action for a broken connection. */
  private record SessionsOf(String groupId) {}

  private final RequestContext context;
  private final String groupId;
  private final String memberId;
  private final boolean renews;
  private final Set<SharePartitionKey> named = new LinkedHashSet<>();
  private final Map<SharePartitionKey, List<Acknowledgement>> acknowledgements =
      new LinkedHashMap<>();
  private final Map<SharePartitionKey, String> malformed = new HashMap<>();
  private int ranges;

  /**
   * @param renews whether the request says that it renews locks
   */
  ShareRequest(
      RequestContext context, @Nullable String groupId, @Nullable String memberId, boolean renews) {
    this.context = context;
    this.groupId = Objects.requireNonNullElse(groupId, "");
    this.memberId = Objects.requireNonNullElse(memberId, "");
    this.renews = renews;
  }

  /** Why the whole request is invalid, or null. */
  @Nullable String problem() {
    if (groupId.isEmpty()) {
      return "the group id is empty";
    }
    return memberId.isEmpty() || memberId.length() > MAX_MEMBER_ID_LENGTH
        ? "the member id has "
            + memberId.length()
            + " characters, expected 1 to "
            + MAX_MEMBER_ID_LENGTH
        : null;
  }

  SharePartitionKey key(Uuid topicId, int partition) {
    return new SharePartitionKey(groupId, topicId, partition);
  }

  /** Notes a partition of the request, which gets an entry in the response. */
  SharePartitionKey name(Uuid topicId, int partition) {
    SharePartitionKey key = key(topicId, partition);
    named.add(key);
    return key;
  }

  List<SharePartitionKey> named() {
    return List.copyOf(named);
  }

  boolean hasAcknowledgements() {
    return !acknowledgements.isEmpty();
  }

  /**
   * Adds a batch of acknowledgements. A malformed one cancels all others of its partition.
   *
   * @param untried whether its releases are for records that no handler has seen
   */
  void acknowledge(
      SharePartitionKey key,
      long first,
      long last,
      List<Byte> types,
      String error,
      boolean untried) {
    List<Acknowledgement> list = acknowledgements.computeIfAbsent(key, none -> new ArrayList<>());
    String problem =
        problemOf(list.isEmpty() ? 0 : list.get(list.size() - 1).to(), first, last, types);
    if (problem != null) {
      malformed.putIfAbsent(key, problem);
    }
    if (malformed.containsKey(key)) {
      list.clear(); // the partition is kept, because a leadership error takes precedence
      return;
    }
    int start = 0;
    for (int i = 1; i <= types.size(); i++) {
      if (i == types.size() || !types.get(i).equals(types.get(start))) {
        Acknowledgement.Type type = TYPES.get(types.get(start));
        list.add(
            new Acknowledgement(
                first + start,
                i == types.size() ? last + 1 : first + i,
                untried && type == Acknowledgement.Type.RELEASE
                    ? Acknowledgement.Type.RETURN
                    : type,
                DeadLetterFormat.shorten(error)));
        start = i;
        ranges++;
      }
    }
  }

  private @Nullable String problemOf(long lowest, long first, long last, List<Byte> types) {
    if (first < lowest || last < first || last == Long.MAX_VALUE) {
      return "offsets "
          + first
          + " to "
          + last
          + " are out of order, expected a range from "
          + lowest
          + " on";
    }
    if (types.size() != 1 && types.size() != last - first + 1) {
      return types.size()
          + " acknowledge types for offsets "
          + first
          + " to "
          + last
          + ", expected one, or one for each";
    }
    if (ranges + types.size() > MAX_RANGES) {
      return "a request may have at most " + MAX_RANGES + " acknowledgements";
    }
    for (byte type : types) {
      if (type < 0 || type >= TYPES.size()) {
        return "acknowledge type " + type + " is not known, expected 0 to 4";
      }
      if (TYPES.get(type) == Acknowledgement.Type.RENEW && !renews) {
        return "a renewal needs version 2 and IsRenewAck";
      }
    }
    return null;
  }

  CompletableFuture<ShareReply> submit(
      SharePartitions partitions,
      int epoch,
      List<SharePartitionKey> added,
      List<SharePartitionKey> forgotten,
      ShareCall.Wish wish) {
    Peer peer = context.peer();
    SessionsOf sessions = new SessionsOf(groupId);
    peer.whenGone(sessions, () -> partitions.onDisconnected(sessions.groupId(), peer.id()));
    ShareCall.Caller caller =
        new ShareCall.Caller(
            peer.id(),
            peer::isOpen,
            topic -> context.permissions().checkById(AclOperation.READ, topic) == null,
            peer.software() == ClientSoftware.MILLRACE,
            /* readsView= */ false);
    return partitions.call(
        new ShareCall(groupId, memberId, epoch, caller, added, forgotten, acknowledgements, wish));
  }

  /** The result of the acknowledgements for a partition. */
  ErrorCode errorOf(SharePartitionKey key, ShareReply reply) {
    ErrorCode error = reply.acknowledged().getOrDefault(key, ErrorCode.NONE);
    boolean led = error == ErrorCode.NONE || error == ErrorCode.INVALID_RECORD_STATE;
    return led && malformed.containsKey(key) ? ErrorCode.INVALID_REQUEST : error;
  }

  /** Explains {@link #errorOf}. */
  @Nullable String messageOf(SharePartitionKey key, ErrorCode error) {
    return switch (error) {
      case INVALID_REQUEST ->
          malformed.getOrDefault(key, "a range reaches beyond the acquired records");
      case INVALID_RECORD_STATE ->
          "some of the locks have expired"
              + (renews ? " or may not be renewed" : "")
              + "; the other acknowledgements were applied";
      default -> null;
    };
  }

  /** Creates the topics of a response, from the partitions that were named or have results. */
  <P, T> List<T> topics(
      ShareReply reply,
      Function<SharePartitionKey, P> partition,
      BiFunction<Uuid, List<P>, T> topic) {
    Set<SharePartitionKey> keys =
        new LinkedHashSet<>(reply.error() == ErrorCode.NONE ? named : Set.of());
    keys.addAll(reply.fetched().keySet());
    Map<Uuid, List<P>> byTopic = new LinkedHashMap<>();
    keys.forEach(key ->
        byTopic.computeIfAbsent(key.topicId(), id -> new ArrayList<>()).add(partition.apply(key)));
    List<T> topics = new ArrayList<>();
    byTopic.forEach((id, partitions) -> topics.add(topic.apply(id, partitions)));
    return topics;
  }
}
