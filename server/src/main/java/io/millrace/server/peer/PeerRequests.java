package io.millrace.server.peer;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.message.AlterConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.server.acl.Authorizer;
import io.millrace.server.acl.Permissions;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import io.millrace.server.network.RequestProcessor;
import java.util.concurrent.CompletableFuture;

/**
 * Answers {@link Delegation} and {@link NodeReports} for those who may use them. For everyone else,
 * the usual handlers refuse their resource types. Any thread.
 */
public record PeerRequests(RequestProcessor next, Authorizer authorizer, NodeReports reports)
    implements RequestProcessor {
  @Override
  public boolean accepts(ApiKey apiKey, short version) {
    return next.accepts(apiKey, version);
  }

  @Override
  public Permissions permissionsOf(RequestContext context) {
    return next.permissionsOf(context);
  }

  @Override
  public CompletableFuture<Reply> process(RequestContext context, RequestMessage request) {
    // ClusterAction is not enough: its holder could become a super user. Nor is a delegation token,
    // which could create more tokens.
    if (request instanceof AlterConfigsRequest asked
        && Delegation.matches(asked)
        && authorizer.isSuperUser(context.identity())
        && !context.identity().byToken()) {
      return CompletableFuture.completedFuture(Reply.of(Delegation.accept(context.peer(), asked)));
    }
    if (request instanceof DescribeConfigsRequest asked
        && NodeReports.matches(asked)
        && permissionsOf(context).allows(AclOperation.CLUSTER_ACTION, Resource.CLUSTER)) {
      return reports.answer(asked).thenApply(Reply::of);
    }
    return next.process(context, request);
  }
}
