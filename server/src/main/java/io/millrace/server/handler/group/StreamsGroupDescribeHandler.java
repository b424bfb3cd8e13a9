package io.millrace.server.handler.group;

import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.message.StreamsGroupDescribeRequest;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.server.coordinator.group.GroupCoordinator;
import io.millrace.server.handler.AuthorizedOperations;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Describes streams groups (KIP-1071), each once. */
final class StreamsGroupDescribeHandler implements RequestHandler<StreamsGroupDescribeRequest> {
  private final GroupCoordinator groups;

  StreamsGroupDescribeHandler(GroupCoordinator groups) {
    this.groups = groups;
  }

  @Override
  public CompletableFuture<Reply> handle(
      RequestContext context, StreamsGroupDescribeRequest request) {
    StreamsGroupDescribeRequest once =
        request.toBuilder().groupIds(request.groupIds().stream().distinct().toList()).build();
    CompletableFuture<StreamsGroupDescribeResponse> answer = groups.describeStreamsGroups(once);
    return GroupRoutes.reply(
        request.includeAuthorizedOperations()
            ? answer.thenApply(response -> withOperations(context, response))
            : answer);
  }

  private static StreamsGroupDescribeResponse withOperations(
      RequestContext context, StreamsGroupDescribeResponse response) {
    List<StreamsGroupDescribeResponse.DescribedGroup> described =
        response.groups().stream()
            .map(
                group ->
                    group.errorCode() == 0
                        ? group.toBuilder()
                            .authorizedOperations(
                                AuthorizedOperations.of(context, Resource.group(group.groupId())))
                            .build()
                        : group)
            .toList();
    return response.toBuilder().groups(described).build();
  }
}
