package io.millrace.server.storage;

import io.millrace.concurrent.IdleThreadExecutor;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.identity.AuditLog;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs the steps of a restore one at a time, on a thread of its own. Any thread. */
final class RestoreClusterHandler implements RequestHandler<RestoreClusterRequest> {
  private static final int MAX_WAITING_STEPS = 4;

  private final @Nullable Restore restore;
  private final Executor restoreThread = new IdleThreadExecutor("restore", 1, MAX_WAITING_STEPS);

  RestoreClusterHandler(@Nullable Restore restore) {
    this.restore = restore;
  }

  @Override
  public CompletableFuture<Reply> handle(RequestContext context, RestoreClusterRequest step) {
    try {
      return CompletableFuture.supplyAsync(() -> Reply.of(run(context, step)), restoreThread);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(
          Reply.of(
              step.failed(
                  ErrorCode.INVALID_REQUEST, "other restores are in progress; wait for them")));
    }
  }

  private RestoreClusterResponse run(RequestContext context, RestoreClusterRequest step) {
    if (restore == null) {
      return step.failed(
          ErrorCode.INVALID_REQUEST,
          "this broker has no remote.storage.url; give all nodes the URL that the lost cluster had");
    }
    try {
      if (!step.dryRun() && step.action().equals("topics")) {
        AuditLog.changed(
            context.identity(), "RestoreCluster", "begins a restore from the object store");
      }
      return restore.run(step);
    } catch (IOException e) {
      return step.failed(ErrorCode.INVALID_REQUEST, e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return step.failed(ErrorCode.BROKER_NOT_AVAILABLE, "the node is stopping");
    }
  }
}
