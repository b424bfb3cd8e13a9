package io.millrace.server.handler.access;

import static io.millrace.protocol.acl.AclOperation.DELETE;
import static io.millrace.protocol.acl.AclOperation.DESCRIBE;
import static io.millrace.protocol.acl.AclOperation.READ;
import static io.millrace.server.handler.access.Split.each;

import io.millrace.metadata.request.Result;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest.LeaderOperation;
import io.millrace.protocol.message.AlterShareGroupOffsetsResponse;
import io.millrace.protocol.message.AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponsePartition;
import io.millrace.protocol.message.AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponseTopic;
import io.millrace.protocol.message.DeleteShareGroupOffsetsRequest;
import io.millrace.protocol.message.DeleteShareGroupOffsetsResponse;
import io.millrace.protocol.message.DeleteShareGroupOffsetsResponse.DeleteShareGroupOffsetsResponseTopic;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareAcknowledgeResponse;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.protocol.message.ShareGroupDescribeRequest;
import io.millrace.protocol.message.ShareGroupDescribeResponse;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatResponse;
import io.millrace.protocol.message.WriteShareGroupStateRequest;
import io.millrace.server.handler.record.WriteShareGroupStateHandler;
import io.millrace.server.network.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The permissions for share groups (KIP-932). */
final class ShareGuards {
  private ShareGuards() {}

  static void addTo(Guards guards) {
    guards.whole(
        ShareGroupHeartbeatRequest.class,
        (call, request) -> call.member(request.groupId(), request.subscribedTopicNames()),
        (request, why) ->
            ShareGroupHeartbeatResponse.builder()
                .errorCode(why.code())
                .errorMessage(why.message())
                .build());
    // The handlers check Read for each partition of the session.
    guards.whole(
        ShareFetchRequest.class,
        (call, request) -> call.group(READ, Objects.requireNonNullElse(request.groupId(), "")),
        (request, why) ->
            ShareFetchResponse.builder().errorCode(why.code()).errorMessage(why.message()).build());
    guards.whole(
        ShareAcknowledgeRequest.class,
        (call, request) -> call.group(READ, Objects.requireNonNullElse(request.groupId(), "")),
        (request, why) ->
            ShareAcknowledgeResponse.builder()
                .errorCode(why.code())
                .errorMessage(why.message())
                .build());
    guards.cluster(
        WriteShareGroupStateRequest.class,
        AclOperation.CLUSTER_ACTION,
        WriteShareGroupStateHandler::refusal);
    guards.add(ShareGroupDescribeRequest.class, ShareGuards::shareGroupDescribe);
    guards.unlessBroker(
        DescribeShareGroupOffsetsRequest.class, ShareGuards::describeShareGroupOffsets);
    guards.unlessBroker(AlterShareGroupOffsetsRequest.class, ShareGuards::alterShareGroupOffsets);
    guards.unlessBroker(DeleteShareGroupOffsetsRequest.class, ShareGuards::deleteShareGroupOffsets);
  }

  private static CompletableFuture<Reply> shareGroupDescribe(
      Call<ShareGroupDescribeRequest> call, ShareGroupDescribeRequest request) {
    var groups =
        Split.of(
            request.groupIds(), id -> call.group(DESCRIBE, id), ShareGuards::refusedShareGroup);
    return call.pass(
        request.toBuilder().groupIds(groups.allowed()).build(),
        ShareGroupDescribeResponse.class,
        response ->
            response.toBuilder()
                .groups(groups.after(each(response.groups(), group -> visible(call, group))))
                .build());
  }

  private static ShareGroupDescribeResponse.DescribedGroup visible(
      Call<?> call, ShareGroupDescribeResponse.DescribedGroup group) {
    List<String> topics = new ArrayList<>();
    for (var member : group.members()) {
      topics.addAll(member.subscribedTopicNames());
      member.assignment().topicPartitions().forEach(topic -> topics.add(topic.topicName()));
    }
    Result why = call.topicsOfGroup(topics.stream());
    return why == null ? group : refusedShareGroup(group.groupId(), why);
  }

  private static ShareGroupDescribeResponse.DescribedGroup refusedShareGroup(
      String id, Result why) {
    return ShareGroupDescribeResponse.DescribedGroup.builder()
        .groupId(id)
        .errorCode(why.code())
        .errorMessage(why.message())
        .build();
  }

  private static CompletableFuture<Reply> describeShareGroupOffsets(
      Call<DescribeShareGroupOffsetsRequest> call, DescribeShareGroupOffsetsRequest request) {
    var groups =
        Split.of(
            request.groups(),
            group -> call.group(DESCRIBE, group.groupId()),
            (group, why) ->
                DescribeShareGroupOffsetsResponseGroup.builder()
                    .groupId(group.groupId())
                    .errorCode(why.code())
                    .errorMessage(why.message())
                    .build());
    Map<String, List<DescribeShareGroupOffsetsResponseTopic>> refusedTopics = new HashMap<>();
    List<DescribeShareGroupOffsetsRequestGroup> allowed = new ArrayList<>();
    for (DescribeShareGroupOffsetsRequestGroup group : groups.allowed()) {
      if (group.topics() == null) {
        allowed.add(group);
      } else {
        var topics =
            Split.of(
                group.topics(),
                topic -> call.topic(DESCRIBE, topic.topicName()),
                ShareGuards::refusedOffsets);
        refusedTopics.put(group.groupId(), topics.refused());
        allowed.add(group.toBuilder().topics(topics.allowed()).build());
      }
    }
    return call.pass(
        request.toBuilder().groups(allowed).build(),
        DescribeShareGroupOffsetsResponse.class,
        response -> {
          var answered =
              each(
                  response.groups(),
                  group -> visible(call, group, refusedTopics.remove(group.groupId())));
          return response.toBuilder().groups(groups.after(answered)).build();
        });
  }

  private static DescribeShareGroupOffsetsResponseGroup visible(
      Call<?> call,
      DescribeShareGroupOffsetsResponseGroup group,
      @Nullable List<DescribeShareGroupOffsetsResponseTopic> refused) {
    var topics = new ArrayList<>(group.topics());
    topics.removeIf(topic -> !call.permissions().sees(topic.topicName()));
    if (refused != null) {
      topics.addAll(refused);
    }
    return group.toBuilder().topics(topics).build();
  }

  private static DescribeShareGroupOffsetsResponseTopic refusedOffsets(
      DescribeShareGroupOffsetsRequestTopic topic, Result why) {
    return new DescribeShareGroupOffsetsResponseTopic(
        topic.topicName(),
        Uuid.ZERO,
        each(
            topic.partitions(),
            index ->
                DescribeShareGroupOffsetsResponsePartition.builder()
                    .partitionIndex(index)
                    .startOffset(-1)
                    .errorCode(why.code())
                    .errorMessage(why.message())
                    .build()));
  }

  private static CompletableFuture<Reply> alterShareGroupOffsets(
      Call<AlterShareGroupOffsetsRequest> call, AlterShareGroupOffsetsRequest request) {
    Result refusal = call.group(READ, request.groupId());
    for (AlterShareGroupOffsetsRequestTopic topic : request.topics()) {
      if (refusal == null && topic.partitions().isEmpty()) {
        refusal = ownOperations(call, topic);
      }
    }
    if (refusal != null) {
      return Call.answer(
          AlterShareGroupOffsetsResponse.builder()
              .errorCode(refusal.code())
              .errorMessage(refusal.message())
              .build());
    }
    var topics =
        Split.of(
            request.topics(),
            topic -> call.topic(READ, topic.topicName()),
            ShareGuards::refusedReset);
    return call.pass(
        request.toBuilder().topics(topics.allowed()).build(),
        AlterShareGroupOffsetsResponse.class,
        response -> response.toBuilder().responses(topics.after(response.responses())).build());
  }

  /**
   * A topic without partitions registers, purges or redrives a queue. Such a request is refused as
   * a whole.
   */
  private static @Nullable Result ownOperations(
      Call<?> call, AlterShareGroupOffsetsRequestTopic topic) {
    Result refusal = call.topic(READ, topic.topicName());
    for (LeaderOperation operation : topic.operations()) {
      if (refusal == null && !operation.deadLetterTopicId().equals(Uuid.ZERO)) {
        refusal = call.topic(READ, "", operation.deadLetterTopicId());
      }
    }
    return refusal;
  }

  private static AlterShareGroupOffsetsResponseTopic refusedReset(
      AlterShareGroupOffsetsRequestTopic topic, Result why) {
    var refused =
        AlterShareGroupOffsetsResponsePartition.builder()
            .errorCode(why.code())
            .errorMessage(why.message());
    return new AlterShareGroupOffsetsResponseTopic(
        topic.topicName(),
        Uuid.ZERO,
        each(topic.partitions(), one -> refused.partitionIndex(one.partitionIndex()).build()));
  }

  private static CompletableFuture<Reply> deleteShareGroupOffsets(
      Call<DeleteShareGroupOffsetsRequest> call, DeleteShareGroupOffsetsRequest request) {
    Result refusal = call.group(DELETE, request.groupId());
    if (refusal != null) {
      return Call.answer(
          DeleteShareGroupOffsetsResponse.builder()
              .errorCode(refusal.code())
              .errorMessage(refusal.message())
              .build());
    }
    var topics =
        Split.of(
            request.topics(),
            topic -> call.topic(READ, topic.topicName()),
            (topic, why) ->
                new DeleteShareGroupOffsetsResponseTopic(
                    topic.topicName(), Uuid.ZERO, why.code(), why.message()));
    return call.pass(
        request.toBuilder().topics(topics.allowed()).build(),
        DeleteShareGroupOffsetsResponse.class,
        response -> response.toBuilder().responses(topics.after(response.responses())).build());
  }
}
