package io.millrace.server.storage;

import io.millrace.concurrent.IdleThreadExecutor;
import io.millrace.metadata.request.Result;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsRequest.RestoreStep;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.CreateTopicsResponse.RestoreResult;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.DescribeLogDirsResponse.TieredPartition;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.replication.PartitionRegistry;
import io.millrace.replication.ReplicatedPartition;
import io.millrace.replication.tier.TierStatus;
import io.millrace.server.acl.Permissions;
import io.millrace.server.identity.AuditLog;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import io.millrace.server.network.RequestProcessor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Answers our own requests about tiered storage, which are tagged fields of CreateTopics and
 * DescribeLogDirs, and passes on all others. Any thread.
 */
public final class StorageRequests implements RequestProcessor {
  private static final int MAX_WAITING_STEPS = 4;

  private final RequestProcessor next;
  private final PartitionRegistry replicas;
  private final @Nullable Restore restore;
  private final Executor restoreThread = new IdleThreadExecutor("restore", 1, MAX_WAITING_STEPS);

  /**
   * @param restore null if the node has no object store
   */
  public StorageRequests(
      RequestProcessor next, PartitionRegistry replicas, @Nullable Restore restore) {
    this.next = next;
    this.replicas = replicas;
    this.restore = restore;
  }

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
    if (request instanceof DescribeLogDirsRequest asked && !asked.tieredTopic().isEmpty()) {
      return CompletableFuture.completedFuture(Reply.of(describe(context, asked.tieredTopic())));
    }
    if (request instanceof CreateTopicsRequest asked && !asked.restore().action().isEmpty()) {
      return restore(context, asked.restore(), asked.validateOnly())
          .thenApply(
              result -> Reply.of(CreateTopicsResponse.builder().restored(List.of(result)).build()));
    }
    return next.process(context, request);
  }

  private DescribeLogDirsResponse describe(RequestContext context, String topic) {
    Permissions permissions = permissionsOf(context);
    Result refusal = permissions.check(AclOperation.DESCRIBE, Resource.topic(topic));
    if (refusal != null) {
      return DescribeLogDirsResponse.builder().errorCode(refusal.code()).build();
    }
    // Error messages reveal the bucket and the server, so they need a permission on the cluster.
    boolean seesErrors = permissions.allows(AclOperation.DESCRIBE, Resource.CLUSTER);
    List<TieredPartition> led = new ArrayList<>();
    for (ReplicatedPartition replica : replicas.partitions()) {
      TierStatus status =
          replica.id().topic().equals(topic) && replica.role().isLeader()
              ? replica.tierStatus()
              : null;
      if (status != null) {
        String error =
            seesErrors || status.lastError() == null
                ? status.lastError()
                : "the reason needs the Describe permission on the cluster";
        led.add(
            new TieredPartition(
                replica.id().partition(),
                status.localStartOffset(),
                status.uploadedEnd(),
                status.localBytes(),
                status.remoteBytes(),
                status.lagBytes(),
                status.lagMs(),
                status.uploadErrors() + status.readErrors(),
                error));
      }
    }
    return DescribeLogDirsResponse.builder().tiered(led).build();
  }

  private CompletableFuture<RestoreResult> restore(
      RequestContext context, RestoreStep step, boolean dryRun) {
    // Alter on the cluster is enough, because a user who has it can grant all other permissions.
    Result refusal = permissionsOf(context).check(AclOperation.ALTER, Resource.CLUSTER);
    if (refusal != null) {
      return CompletableFuture.completedFuture(failed(refusal.error(), refusal.message()));
    }
    try {
      return CompletableFuture.supplyAsync(() -> run(context, step, dryRun), restoreThread);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(
          failed(ErrorCode.INVALID_REQUEST, "other restores are in progress; wait for them"));
    }
  }

  private RestoreResult run(RequestContext context, RestoreStep step, boolean dryRun) {
    if (restore == null) {
      return failed(
          ErrorCode.INVALID_REQUEST,
          "this broker has no remote.storage.url; give all nodes the URL that the lost cluster had");
    }
    try {
      if (!dryRun && step.action().equals("topics")) {
        AuditLog.changed(
            context.identity(), "CreateTopics", "begins a restore from the object store");
      }
      return restore.run(step, dryRun);
    } catch (IOException e) {
      return failed(ErrorCode.INVALID_REQUEST, e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return failed(ErrorCode.BROKER_NOT_AVAILABLE, "the node is stopping");
    }
  }

  private static RestoreResult failed(ErrorCode error, @Nullable String message) {
    return RestoreResult.builder()
        .errorCode(error.code())
        .errorMessage(String.valueOf(message))
        .build();
  }
}
