package io.millrace.client.admin;

import io.millrace.client.TopicPartition;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.client.network.LinkUse;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import io.millrace.protocol.message.AlterShareGroupOffsetsResponse;
import io.millrace.protocol.message.DeleteShareGroupOffsetsRequest;
import io.millrace.protocol.message.DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic;
import io.millrace.protocol.message.DeleteShareGroupOffsetsResponse;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Asks the coordinator of a share group about its offsets. Any thread; continues on the loop. */
final class ShareOffsets {
  private final ClusterClient cluster;
  private final long timeoutNanos;

  ShareOffsets(ClusterClient cluster, long timeoutNanos) {
    this.cluster = cluster;
    this.timeoutNanos = timeoutNanos;
  }

  CompletableFuture<Map<TopicPartition, Long>> list(String groupId) {
    DescribeShareGroupOffsetsRequestGroup all =
        DescribeShareGroupOffsetsRequestGroup.builder().groupId(groupId).topics(null).build();
    return ask(
        groupId,
        new DescribeShareGroupOffsetsRequest(List.of(all)),
        answer -> {
          var group = ((DescribeShareGroupOffsetsResponse) answer).groups().get(0);
          Answers.require(group.errorCode(), group.errorMessage(), name(groupId));
          Map<TopicPartition, Long> offsets = new TreeMap<>();
          for (var topic : group.topics()) {
            for (var one : topic.partitions()) {
              offsets.put(
                  new TopicPartition(topic.topicName(), one.partitionIndex()), one.startOffset());
            }
          }
          return offsets;
        });
  }

  CompletableFuture<Void> alter(String groupId, Map<TopicPartition, Long> offsets) {
    Map<String, List<AlterShareGroupOffsetsRequestPartition>> byTopic = new TreeMap<>();
    offsets.forEach(
        (partition, offset) ->
            byTopic
                .computeIfAbsent(partition.topic(), topic -> new ArrayList<>())
                .add(new AlterShareGroupOffsetsRequestPartition(partition.partition(), offset)));
    return alterTopics(groupId, byTopic);
  }

  /** Makes the topic known to the coordinator, and changes no offset. */
  CompletableFuture<Void> addTopic(String groupId, String topic) {
    return alterTopics(groupId, Map.of(topic, List.of()));
  }

  private CompletableFuture<Void> alterTopics(
      String groupId, Map<String, List<AlterShareGroupOffsetsRequestPartition>> byTopic) {
    List<AlterShareGroupOffsetsRequestTopic> topics = new ArrayList<>();
    byTopic.forEach(
        (topic, partitions) ->
            topics.add(new AlterShareGroupOffsetsRequestTopic(topic, partitions, List.of())));
    return ask(
            groupId,
            new AlterShareGroupOffsetsRequest(groupId, topics),
            answer -> {
              var response = (AlterShareGroupOffsetsResponse) answer;
              Answers.require(response.errorCode(), response.errorMessage(), name(groupId));
              return response.responses();
            })
        .thenAccept(
            answers -> {
              for (var topic : answers) {
                for (var one : topic.partitions()) {
                  Answers.require(
                      one.errorCode(),
                      one.errorMessage(),
                      topic.topicName() + "-" + one.partitionIndex());
                }
              }
            });
  }

  CompletableFuture<Void> delete(String groupId, String topic) {
    return ask(
            groupId,
            new DeleteShareGroupOffsetsRequest(
                groupId, List.of(new DeleteShareGroupOffsetsRequestTopic(topic, List.of()))),
            answer -> {
              var response = (DeleteShareGroupOffsetsResponse) answer;
              Answers.require(response.errorCode(), response.errorMessage(), name(groupId));
              return response.responses().get(0);
            })
        .thenAccept(
            one -> Answers.require(one.errorCode(), one.errorMessage(), "topic '" + topic + "'"));
  }

  /** Asks again while {@code read} throws a retriable error. */
  private <T> CompletableFuture<T> ask(
      String groupId, RequestMessage request, Function<ResponseMessage, T> read) {
    ByCoordinator.Question<T> question =
        (coordinator, groups, nanos) ->
            cluster
                .sendTo(coordinator, LinkUse.REQUESTS, request, Short.MAX_VALUE, nanos)
                .thenApply(answer -> Map.of(groupId, ByCoordinator.Outcome.of(read.apply(answer))));
    return Objects.requireNonNull(
        ByCoordinator.run(cluster, "share group offsets", List.of(groupId), timeoutNanos, question)
            .get(groupId));
  }

  static String name(String groupId) {
    return "group '" + groupId + "'";
  }
}
