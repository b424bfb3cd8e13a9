package io.millrace.server.handler.record;

import io.millrace.coordinator.share.ShareCall;
import io.millrace.coordinator.share.SharePartitions;
import io.millrace.coordinator.share.ShareReply;
import io.millrace.coordinator.share.state.SharePartitionKey;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.protocol.message.ShareFetchResponse.AcquiredRecords;
import io.millrace.protocol.message.ShareFetchResponse.LeaderIdAndEpoch;
import io.millrace.protocol.message.ShareFetchResponse.NodeEndpoint;
import io.millrace.protocol.message.ShareFetchResponse.PartitionData;
import io.millrace.protocol.message.ShareFetchResponse.ShareFetchableTopicResponse;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges and acquires records of queues (KIP-932). Batches are always cut to the acquired
 * records, so both acquire modes keep to the record limit (KIP-1206). One record ends the wait,
 * whatever the minimum of bytes.
 */
final class ShareFetchHandler implements RequestHandler<ShareFetchRequest> {
  private final SharePartitions partitions;
  private final Supplier<MetadataImage> image;

  ShareFetchHandler(SharePartitions partitions, Supplier<MetadataImage> image) {
    this.partitions = partitions;
    this.image = image;
  }

  @Override
  public CompletableFuture<Reply> handle(RequestContext context, ShareFetchRequest request) {
    ShareRequest share =
        new ShareRequest(context, request.groupId(), request.memberId(), request.isRenewAck());
    for (ShareFetchRequest.FetchTopic topic : request.topics()) {
      for (ShareFetchRequest.FetchPartition partition : topic.partitions()) {
        SharePartitionKey key = share.name(topic.topicId(), partition.partitionIndex());
        partition
            .acknowledgementBatches()
            .forEach(batch ->
                share.acknowledge(
                    key,
                    batch.firstOffset(),
                    batch.lastOffset(),
                    batch.acknowledgeTypes(),
                    "",
                    /* untried= */ false));
      }
    }
    String problem = problem(request, share);
    if (problem != null) {
      return CompletableFuture.completedFuture(
          Reply.of(
              ShareFetchResponse.builder()
                  .errorCode(ErrorCode.INVALID_REQUEST.code())
                  .errorMessage(problem)
                  .build()));
    }
    List<SharePartitionKey> forgotten = new ArrayList<>();
    for (ShareFetchRequest.ForgottenTopic topic : request.forgottenTopicsData()) {
      topic.partitions().forEach(index -> forgotten.add(share.key(topic.topicId(), index)));
    }
    return share
        .submit(
            partitions,
            request.shareSessionEpoch(),
            share.named(),
            forgotten,
            wish(context, request))
        .thenApply(reply -> Reply.of(response(context, share, reply)));
  }

  /** A quota must take effect here: records that are acquired and then withheld lose an attempt. */
  private static ShareCall.Wish wish(RequestContext context, ShareFetchRequest request) {
    int allowed = context.peer().allowance().fetchBytes();
    return allowed == 0
        ? ShareCall.Wish.NOTHING
        : new ShareCall.Wish(
            request.maxRecords(),
            Math.min(request.maxBytes(), allowed),
            request.maxWaitMs(),
            /* copies= */ 0);
  }

  private static @Nullable String problem(ShareFetchRequest request, ShareRequest share) {
    if (request.shareSessionEpoch() == ShareCall.OPEN && share.hasAcknowledgements()) {
      return "a request that opens a session cannot acknowledge";
    }
    if (request.isRenewAck()
        && (request.maxBytes() != 0
            || request.minBytes() != 0
            || request.maxRecords() != 0
            || request.maxWaitMs() != 0)) {
      return "a fetch that renews locks must ask for no bytes, no records and no wait";
    }
    return share.problem();
  }

  private ShareFetchResponse response(
      RequestContext context, ShareRequest share, ShareReply reply) {
    LeaderHints hints = new LeaderHints(image.get(), context.listener(), true);
    return ShareFetchResponse.builder()
        .errorCode(reply.error().code())
        .acquisitionLockTimeoutMs(reply.lockDurationMs())
        .takesUntried(context.peer().software().givesBackUntried())
        .responses(
            share.topics(
                reply,
                key -> partition(key, share, reply, hints),
                ShareFetchableTopicResponse::new))
        .nodeEndpoints(hints.endpoints(NodeEndpoint::new))
        .build();
  }

  private static PartitionData partition(
      SharePartitionKey key, ShareRequest share, ShareReply reply, LeaderHints hints) {
    ShareReply.Fetched fetched =
        reply.fetched().getOrDefault(key, ShareReply.Fetched.nothing(ErrorCode.NONE));
    ErrorCode acknowledged = share.errorOf(key, reply);
    LeaderHints.Hint leader =
        hints.hintOrUnknown(
            fetched.error() == ErrorCode.NONE ? acknowledged : fetched.error(),
            key.topicId(),
            key.partition());
    return PartitionData.builder()
        .partitionIndex(key.partition())
        .errorCode(fetched.error().code())
        .acknowledgeErrorCode(acknowledged.code())
        .acknowledgeErrorMessage(share.messageOf(key, acknowledged))
        .currentLeader(new LeaderIdAndEpoch(leader.leaderId(), leader.leaderEpoch()))
        .records(fetched.records())
        .acquiredRecords(
            fetched.acquired().stream()
                .map(run ->
                    new AcquiredRecords(run.from(), run.to() - 1, (short) run.deliveryCount()))
                .toList())
        .build();
  }
}
