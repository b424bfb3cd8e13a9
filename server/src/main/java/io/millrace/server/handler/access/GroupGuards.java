package io.millrace.server.handler.access;

import static io.millrace.protocol.acl.AclOperation.CLUSTER_ACTION;
import static io.millrace.protocol.acl.AclOperation.DELETE;
import static io.millrace.protocol.acl.AclOperation.DESCRIBE;
import static io.millrace.protocol.acl.AclOperation.READ;
import static io.millrace.server.handler.access.Split.each;

import io.millrace.metadata.request.Result;
import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.message.ConsumerGroupDescribeRequest;
import io.millrace.protocol.message.ConsumerGroupDescribeResponse;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.DeleteGroupsRequest;
import io.millrace.protocol.message.DeleteGroupsResponse;
import io.millrace.protocol.message.DeleteGroupsResponse.DeletableGroupResult;
import io.millrace.protocol.message.DescribeGroupsRequest;
import io.millrace.protocol.message.DescribeGroupsResponse;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.FindCoordinatorResponse.Coordinator;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.HeartbeatResponse;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.LeaveGroupResponse;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListGroupsResponse;
import io.millrace.protocol.message.ListGroupsResponse.ListedGroup;
import io.millrace.protocol.message.StreamsGroupDescribeRequest;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.TopologyDescription;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.TopologyDescriptionNode;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import io.millrace.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.millrace.protocol.message.StreamsGroupTopologyDescriptionUpdateResponse;
import io.millrace.protocol.message.SyncGroupRequest;
import io.millrace.protocol.message.SyncGroupResponse;
import io.millrace.server.network.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The permissions to find, join, describe and delete groups. */
final class GroupGuards {
  private static final short FIRST_WITH_MANY_KEYS = 4;
  private static final byte GROUP_KEY = 0;
  private static final byte TRANSACTION_KEY = 1;

  private GroupGuards() {}

  static void addTo(Guards guards) {
    guards.whole(
        JoinGroupRequest.class,
        (call, request) -> call.group(READ, request.groupId()),
        (request, why) -> JoinGroupResponse.builder().errorCode(why.code()).build());
    guards.whole(
        SyncGroupRequest.class,
        (call, request) -> call.group(READ, request.groupId()),
        (request, why) -> SyncGroupResponse.builder().errorCode(why.code()).build());
    guards.whole(
        HeartbeatRequest.class,
        (call, request) -> call.group(READ, request.groupId()),
        (request, why) -> HeartbeatResponse.builder().errorCode(why.code()).build());
    guards.whole(
        LeaveGroupRequest.class,
        (call, request) -> call.group(READ, request.groupId()),
        (request, why) -> LeaveGroupResponse.builder().errorCode(why.code()).build());
    guards.whole(
        ConsumerGroupHeartbeatRequest.class,
        (call, request) -> call.member(request.groupId(), request.subscribedTopicNames()),
        (request, why) ->
            ConsumerGroupHeartbeatResponse.builder()
                .errorCode(why.code())
                .errorMessage(why.message())
                .build());
    // The handler checks Create for the internal topics that are missing.
    guards.whole(
        StreamsGroupHeartbeatRequest.class,
        (call, request) -> call.member(request.groupId(), topicsOf(request)),
        (request, why) ->
            StreamsGroupHeartbeatResponse.builder()
                .errorCode(why.code())
                .errorMessage(why.message())
                .build());
    guards.whole(
        StreamsGroupTopologyDescriptionUpdateRequest.class,
        (call, request) -> call.group(READ, request.groupId()),
        (request, why) ->
            StreamsGroupTopologyDescriptionUpdateResponse.builder()
                .errorCode(why.code())
                .errorMessage(why.message())
                .build());
    guards.add(FindCoordinatorRequest.class, GroupGuards::findCoordinator);
    guards.add(ListGroupsRequest.class, GroupGuards::listGroups);
    guards.add(DescribeGroupsRequest.class, GroupGuards::describeGroups);
    guards.add(ConsumerGroupDescribeRequest.class, GroupGuards::consumerGroupDescribe);
    guards.add(StreamsGroupDescribeRequest.class, GroupGuards::streamsGroupDescribe);
    guards.add(DeleteGroupsRequest.class, GroupGuards::deleteGroups);
  }

  private static List<String> topicsOf(StreamsGroupHeartbeatRequest request) {
    List<String> topics = new ArrayList<>();
    if (request.topology() != null) {
      for (var part : request.topology().subtopologies()) {
        topics.addAll(part.sourceTopics());
        topics.addAll(part.repartitionSinkTopics());
        part.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
        part.stateChangelogTopics().forEach(topic -> topics.add(topic.name()));
      }
    }
    return topics;
  }

  private static CompletableFuture<Reply> findCoordinator(
      Call<FindCoordinatorRequest> call, FindCoordinatorRequest request) {
    if (call.context().version() < FIRST_WITH_MANY_KEYS) {
      Result why = coordinator(call, request.keyType(), request.key());
      return why == null
          ? call.pass(request)
          : Call.answer(
              FindCoordinatorResponse.builder()
                  .errorCode(why.code())
                  .errorMessage(why.message())
                  .nodeId(-1)
                  .port(-1)
                  .build());
    }
    var keys =
        Split.of(
            request.coordinatorKeys(),
            key -> coordinator(call, request.keyType(), key),
            (key, why) -> new Coordinator(key, -1, "", -1, why.code(), why.message()));
    if (keys.allowed().isEmpty()) { // the handler would create the internal topics
      return Call.answer(FindCoordinatorResponse.builder().coordinators(keys.refused()).build());
    }
    return call.pass(
        request.toBuilder().coordinatorKeys(keys.allowed()).build(),
        FindCoordinatorResponse.class,
        response -> response.toBuilder().coordinators(keys.after(response.coordinators())).build());
  }

  private static @Nullable Result coordinator(Call<?> call, byte keyType, String key) {
    return switch (keyType) {
      case GROUP_KEY -> call.group(DESCRIBE, key);
      case TRANSACTION_KEY -> call.transactionalId(DESCRIBE, key);
      default -> call.cluster(CLUSTER_ACTION);
    };
  }

  private static CompletableFuture<Reply> listGroups(
      Call<ListGroupsRequest> call, ListGroupsRequest request) {
    boolean all = call.permissions().allows(DESCRIBE, Resource.CLUSTER);
    Predicate<ListedGroup> visible =
        group -> all || call.permissions().allows(DESCRIBE, Resource.group(group.groupId()));
    return call.pass(
        request,
        ListGroupsResponse.class,
        response ->
            response.toBuilder()
                .groups(response.groups().stream().filter(visible).toList())
                .build());
  }

  private static CompletableFuture<Reply> describeGroups(
      Call<DescribeGroupsRequest> call, DescribeGroupsRequest request) {
    var groups =
        Split.of(
            request.groups(),
            id -> call.group(DESCRIBE, id),
            (id, why) ->
                DescribeGroupsResponse.DescribedGroup.builder()
                    .groupId(id)
                    .errorCode(why.code())
                    .build());
    return call.pass(
        request.toBuilder().groups(groups.allowed()).build(),
        DescribeGroupsResponse.class,
        response -> response.toBuilder().groups(groups.after(response.groups())).build());
  }

  private static CompletableFuture<Reply> consumerGroupDescribe(
      Call<ConsumerGroupDescribeRequest> call, ConsumerGroupDescribeRequest request) {
    var groups =
        Split.of(
            request.groupIds(), id -> call.group(DESCRIBE, id), GroupGuards::refusedConsumerGroup);
    return call.pass(
        request.toBuilder().groupIds(groups.allowed()).build(),
        ConsumerGroupDescribeResponse.class,
        response ->
            response.toBuilder()
                .groups(groups.after(each(response.groups(), group -> visible(call, group))))
                .build());
  }

  private static ConsumerGroupDescribeResponse.DescribedGroup visible(
      Call<?> call, ConsumerGroupDescribeResponse.DescribedGroup group) {
    List<String> topics = new ArrayList<>();
    for (var member : group.members()) {
      topics.addAll(member.subscribedTopicNames());
      member.assignment().topicPartitions().forEach(topic -> topics.add(topic.topicName()));
      member.targetAssignment().topicPartitions().forEach(topic -> topics.add(topic.topicName()));
    }
    Result why = call.topicsOfGroup(topics.stream());
    return why == null ? group : refusedConsumerGroup(group.groupId(), why);
  }

  private static ConsumerGroupDescribeResponse.DescribedGroup refusedConsumerGroup(
      String id, Result why) {
    return ConsumerGroupDescribeResponse.DescribedGroup.builder()
        .groupId(id)
        .errorCode(why.code())
        .errorMessage(why.message())
        .build();
  }

  private static CompletableFuture<Reply> streamsGroupDescribe(
      Call<StreamsGroupDescribeRequest> call, StreamsGroupDescribeRequest request) {
    var groups =
        Split.of(
            request.groupIds(), id -> call.group(DESCRIBE, id), GroupGuards::refusedStreamsGroup);
    return call.pass(
        request.toBuilder().groupIds(groups.allowed()).build(),
        StreamsGroupDescribeResponse.class,
        response ->
            response.toBuilder()
                .groups(groups.after(each(response.groups(), group -> visible(call, group))))
                .build());
  }

  private static StreamsGroupDescribeResponse.DescribedGroup visible(
      Call<?> call, StreamsGroupDescribeResponse.DescribedGroup group) {
    List<String> topics = new ArrayList<>();
    if (group.topology() != null && group.topology().subtopologies() != null) {
      for (var part : group.topology().subtopologies()) {
        topics.addAll(part.sourceTopics());
        topics.addAll(part.repartitionSinkTopics());
        part.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
        part.stateChangelogTopics().forEach(topic -> topics.add(topic.name()));
      }
    }
    TopologyDescription description = group.topologyDescription();
    if (description != null) {
      List<TopologyDescriptionNode> nodes = new ArrayList<>();
      description.subtopologies().forEach(part -> nodes.addAll(part.nodes()));
      description.globalStores().forEach(store -> nodes.add(store.source()));
      for (TopologyDescriptionNode node : nodes) {
        topics.addAll(node.sourceTopics());
        if (node.sinkTopic() != null) {
          topics.add(node.sinkTopic());
        }
      }
    }
    Result why = call.topicsOfGroup(topics.stream());
    return why == null ? group : refusedStreamsGroup(group.groupId(), why);
  }

  private static StreamsGroupDescribeResponse.DescribedGroup refusedStreamsGroup(
      String id, Result why) {
    return StreamsGroupDescribeResponse.DescribedGroup.builder()
        .groupId(id)
        .errorCode(why.code())
        .errorMessage(why.message())
        .build();
  }

  private static CompletableFuture<Reply> deleteGroups(
      Call<DeleteGroupsRequest> call, DeleteGroupsRequest request) {
    var groups =
        Split.of(
            request.groupsNames(),
            id -> call.group(DELETE, id),
            (id, why) -> DeletableGroupResult.builder().groupId(id).errorCode(why.code()).build());
    return call.pass(
        request.toBuilder().groupsNames(groups.allowed()).build(),
        DeleteGroupsResponse.class,
        response -> response.toBuilder().results(groups.after(response.results())).build());
  }
}
