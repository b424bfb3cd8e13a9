package io.millrace.server.handler.record;

import io.millrace.coordinator.share.ShareCall;
import io.millrace.coordinator.share.SharePartitions;
import io.millrace.coordinator.share.ShareReply;
import io.millrace.coordinator.share.state.SharePartitionKey;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareAcknowledgeResponse;
import io.millrace.protocol.message.ShareAcknowledgeResponse.LeaderIdAndEpoch;
import io.millrace.protocol.message.ShareAcknowledgeResponse.NodeEndpoint;
import io.millrace.protocol.message.ShareAcknowledgeResponse.PartitionData;
import io.millrace.protocol.message.ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Acknowledges records of queues (KIP-932), and answers when that is committed. */
final class ShareAcknowledgeHandler implements RequestHandler<ShareAcknowledgeRequest> {
  private final SharePartitions partitions;
  private final Supplier<MetadataImage> image;

  ShareAcknowledgeHandler(SharePartitions partitions, Supplier<MetadataImage> image) {
    this.partitions = partitions;
    this.image = image;
  }

  @Override
  public CompletableFuture<Reply> handle(RequestContext context, ShareAcknowledgeRequest request) {
    ShareRequest share =
        new ShareRequest(context, request.groupId(), request.memberId(), request.isRenewAck());
    String problem = share.problem();
    if (problem != null) {
      return refused(ErrorCode.INVALID_REQUEST, problem);
    }
    if (request.shareSessionEpoch() == ShareCall.OPEN) {
      return refused(ErrorCode.INVALID_SHARE_SESSION_EPOCH, "only a fetch can open a session");
    }
    for (ShareAcknowledgeRequest.AcknowledgeTopic topic : request.topics()) {
      for (ShareAcknowledgeRequest.AcknowledgePartition partition : topic.partitions()) {
        SharePartitionKey key = share.name(topic.topicId(), partition.partitionIndex());
        partition
            .acknowledgementBatches()
            .forEach(batch ->
                share.acknowledge(
                    key,
                    batch.firstOffset(),
                    batch.lastOffset(),
                    batch.acknowledgeTypes(),
                    batch.error(),
                    batch.untried()));
      }
    }
    return share
        .submit(
            partitions, request.shareSessionEpoch(), List.of(), List.of(), ShareCall.Wish.NOTHING)
        .thenApply(reply -> Reply.of(response(context, share, reply)));
  }

  private static CompletableFuture<Reply> refused(ErrorCode error, String message) {
    return CompletableFuture.completedFuture(
        Reply.of(
            ShareAcknowledgeResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build()));
  }

  private ShareAcknowledgeResponse response(
      RequestContext context, ShareRequest share, ShareReply reply) {
    LeaderHints hints = new LeaderHints(image.get(), context.listener(), true);
    return ShareAcknowledgeResponse.builder()
        .errorCode(reply.error().code())
        .acquisitionLockTimeoutMs(reply.lockDurationMs())
        .responses(
            share.topics(
                reply,
                key -> partition(key, share, reply, hints),
                ShareAcknowledgeTopicResponse::new))
        .nodeEndpoints(hints.endpoints(NodeEndpoint::new))
        .build();
  }

  private static PartitionData partition(
      SharePartitionKey key, ShareRequest share, ShareReply reply, LeaderHints hints) {
    ErrorCode error = share.errorOf(key, reply);
    LeaderHints.Hint leader = hints.hintOrUnknown(error, key.topicId(), key.partition());
    return new PartitionData(
        key.partition(),
        error.code(),
        share.messageOf(key, error),
        new LeaderIdAndEpoch(leader.leaderId(), leader.leaderEpoch()));
  }
}
