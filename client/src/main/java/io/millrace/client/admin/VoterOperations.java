package io.millrace.client.admin;

import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AddRaftVoterResponse;
import io.millrace.protocol.message.RemoveRaftVoterRequest;
import io.millrace.protocol.message.RemoveRaftVoterResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Changes the voters of the metadata quorum. Any thread; continues on the loop. */
final class VoterOperations {

  private final ClusterClient cluster;
  private final long timeoutNanos;

  VoterOperations(ClusterClient cluster, long timeoutNanos) {
    this.cluster = cluster;
    this.timeoutNanos = timeoutNanos;
  }

  @SuppressWarnings("NullAway") // Void has no other value
  CompletableFuture<Void> add(int nodeId, Uuid directoryId) {
    AddRaftVoterRequest request =
        AddRaftVoterRequest.builder()
            .clusterId(null)
            .timeoutMs((int) TimeUnit.NANOSECONDS.toMillis(requestNanos()))
            .voterId(nodeId)
            .voterDirectoryId(directoryId)
            .listeners(List.of())
            .build();
    return Attempts.run(
        cluster,
        "addVoter",
        timeoutNanos,
        () ->
            cluster
                .sendToAny(request, requestNanos())
                .thenApply(
                    answer -> {
                      AddRaftVoterResponse response = (AddRaftVoterResponse) answer;
                      Answers.require(response.errorCode(), response.errorMessage(), "addVoter");
                      return null;
                    }));
  }

  @SuppressWarnings("NullAway") // Void has no other value
  CompletableFuture<Void> remove(int nodeId, Uuid directoryId) {
    RemoveRaftVoterRequest request =
        RemoveRaftVoterRequest.builder()
            .clusterId(null)
            .voterId(nodeId)
            .voterDirectoryId(directoryId)
            .build();
    return Attempts.run(
        cluster,
        "removeVoter",
        timeoutNanos,
        () ->
            cluster
                .sendToAny(request, requestNanos())
                .thenApply(
                    answer -> {
                      RemoveRaftVoterResponse response = (RemoveRaftVoterResponse) answer;
                      Answers.require(response.errorCode(), response.errorMessage(), "removeVoter");
                      return null;
                    }));
  }

  private long requestNanos() {
    return cluster.config().requestTimeout().toNanos();
  }
}
