package io.millrace.server.handler.cluster;

import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest.AlterReplicaLogDir;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic;
import io.millrace.protocol.message.AlterReplicaLogDirsResponse;
import io.millrace.protocol.message.AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult;
import io.millrace.protocol.message.AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult;
import io.millrace.replication.PartitionRegistry;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Moves replicas between the log directories of this node. Answers when the moves have begun. */
final class AlterReplicaLogDirsHandler implements RequestHandler<AlterReplicaLogDirsRequest> {

  private final PartitionRegistry replicas;

  AlterReplicaLogDirsHandler(PartitionRegistry replicas) {
    this.replicas = replicas;
  }

  @Override
  public CompletableFuture<Reply> handle(
      RequestContext context, AlterReplicaLogDirsRequest request) {
    Map<String, Map<Integer, CompletableFuture<ErrorCode>>> answers = new TreeMap<>();
    List<CompletableFuture<ErrorCode>> all = new ArrayList<>();
    // One at a time, so that metadata updates are not queued behind all of them.
    CompletableFuture<ErrorCode> previous = CompletableFuture.completedFuture(ErrorCode.NONE);
    for (AlterReplicaLogDir directory : request.dirs()) {
      for (AlterReplicaLogDirTopic topic : directory.topics()) {
        for (int partition : topic.partitions()) {
          CompletableFuture<ErrorCode> answer =
              previous.thenCompose(
                  done -> replicas.moveTo(topic.name(), partition, directory.path()));
          previous = answer;
          all.add(answer);
          answers.computeIfAbsent(topic.name(), name -> new TreeMap<>()).put(partition, answer);
        }
      }
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> reply(answers));
  }

  private static Reply reply(Map<String, Map<Integer, CompletableFuture<ErrorCode>>> answers) {
    List<AlterReplicaLogDirTopicResult> results = new ArrayList<>();
    answers.forEach(
        (topic, partitions) ->
            results.add(
                new AlterReplicaLogDirTopicResult(
                    topic,
                    partitions.entrySet().stream()
                        .map(
                            one ->
                                new AlterReplicaLogDirPartitionResult(
                                    one.getKey(), one.getValue().join().code()))
                        .toList())));
    return Reply.of(AlterReplicaLogDirsResponse.builder().results(results).build());
  }
}
