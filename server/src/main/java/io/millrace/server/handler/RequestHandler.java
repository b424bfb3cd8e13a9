package io.millrace.server.handler;

import io.millrace.protocol.message.RequestMessage;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.concurrent.CompletableFuture;

/**
 * Answers the requests of one API. Called on event loops; must not block.
 *
 * <p><b>Authority comes first.</b> A request that addresses a partition or a group is answered in
 * this order:
 *
 * <ol>
 *   <li>Does the client have permission? See {@code handler.access}.
 *   <li>Does the topic exist? Is this broker the partition's leader, or the group's coordinator?
 *       Does the client name the current leader epoch? If not, the error is retriable.
 *   <li>Are enough replicas in sync?
 *   <li>Is the request valid?
 * </ol>
 *
 * A permanent error makes a client give up or change its state: an idempotent producer bumps its
 * epoch and resends its in-flight batches, a consumer resets its position. A broker that does not
 * lead the partition cannot know that. For the same reason a permanent error never overtakes the
 * answers to earlier requests; see {@code ReplicatedPartition.reject}.
 *
 * <p>{@code AuthorityTest} checks every API of a node, and fails for a new one until it is listed
 * there.
 */
@FunctionalInterface
public interface RequestHandler<Q extends RequestMessage> {

  CompletableFuture<Reply> handle(RequestContext context, Q request);
}
