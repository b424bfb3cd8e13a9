package io.millrace.server.handler.group;

import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.message.ShareGroupDescribeRequest;
import io.millrace.protocol.message.ShareGroupDescribeResponse;
import io.millrace.protocol.message.ShareGroupDescribeResponse.DescribedGroup;
import io.millrace.server.coordinator.group.GroupCoordinator;
import io.millrace.server.handler.AuthorizedOperations;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Describes share groups (KIP-932), each once. */
record ShareGroupDescribeHandler(GroupCoordinator groups)
    implements RequestHandler<ShareGroupDescribeRequest> {
  @Override
  public CompletableFuture<Reply> handle(
      RequestContext context, ShareGroupDescribeRequest request) {
    UnaryOperator<DescribedGroup> complete =
        group ->
            request.includeAuthorizedOperations() && group.errorCode() == 0
                ? group.toBuilder()
                    .authorizedOperations(
                        AuthorizedOperations.of(context, Resource.group(group.groupId())))
                    .build()
                : group;
    return groups
        .describeShareGroups(request.groupIds().stream().distinct().toList())
        .thenApply(
            found ->
                Reply.of(new ShareGroupDescribeResponse(0, found.stream().map(complete).toList())));
  }
}
