package io.millrace.client.admin;

import io.millrace.client.DeletedTopic;
import io.millrace.client.DeletedTopics;
import io.millrace.client.MillraceException;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.ListDeletedTopicsRequest;
import io.millrace.protocol.message.ListDeletedTopicsResponse;
import io.millrace.protocol.message.PurgeTopicRequest;
import io.millrace.protocol.message.PurgeTopicResponse;
import io.millrace.protocol.message.UndeleteTopicRequest;
import io.millrace.protocol.message.UndeleteTopicResponse;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists, undeletes and purges deleted topics. Any thread; continues on the loop. */
record DeletedTopicOperations(PrivateCalls calls) {
  CompletableFuture<List<DeletedTopic>> list() {
    return describe().thenApply(DeletedTopics::topics);
  }

  CompletableFuture<DeletedTopics> describe() {
    return calls
        .askAny(ListDeletedTopicsRequest.builder().build(), ListDeletedTopicsResponse.class)
        .thenApply(
            answer ->
                new DeletedTopics(
                    answer.topics().stream().map(DeletedTopicOperations::read).toList(),
                    answer.silentBrokers()));
  }

  private static DeletedTopic read(ListDeletedTopicsResponse.KeptTopic topic) {
    return new DeletedTopic(
        topic.topic(),
        topic.topicId(),
        topic.partitions(),
        Instant.ofEpochMilli(topic.deletedMs()),
        Instant.ofEpochMilli(topic.purgeMs()),
        reasonOf(topic),
        topic.bytes(),
        topic.records());
  }

  private static DeletedTopic.Reason reasonOf(ListDeletedTopicsResponse.KeptTopic topic) {
    if (topic.superseded()) {
      return DeletedTopic.Reason.SUPERSEDED;
    }
    return topic.setAside() ? DeletedTopic.Reason.UNKNOWN : DeletedTopic.Reason.DELETED;
  }

  CompletableFuture<List<Integer>> undelete(String name) {
    return list().thenCompose(all -> undelete(only(name, all), false, ""));
  }

  CompletableFuture<List<Integer>> undelete(DeletedTopic topic, boolean replace, String newName) {
    var request =
        UndeleteTopicRequest.builder()
            .topic(topic.name())
            .topicId(topic.topicId())
            .replace(replace)
            .newName(newName)
            .timeoutMs(timeoutMs())
            .build();
    return calls
        .sendToAny(request, UndeleteTopicResponse.class)
        .thenApply(UndeleteTopicResponse::incompletePartitions);
  }

  private static DeletedTopic only(String name, List<DeletedTopic> all) {
    List<DeletedTopic> named =
        all.stream()
            .filter(topic -> topic.name().equals(name))
            .filter(topic -> topic.reason() != DeletedTopic.Reason.SUPERSEDED)
            .toList();
    if (named.isEmpty()) {
      throw new MillraceException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "no deleted topic '" + name + "' is in its grace period");
    }
    if (named.size() > 1) {
      throw new MillraceException(
          ErrorCode.INVALID_REQUEST,
          named.size()
              + " deleted topics are named '"
              + name
              + "': choose one of listDeletedTopics()");
    }
    return named.get(0);
  }

  CompletableFuture<Void> purge(DeletedTopic topic) {
    var request =
        PurgeTopicRequest.builder()
            .topic(topic.name())
            .topicId(topic.topicId())
            .timeoutMs(timeoutMs())
            .build();
    return calls.sendToAny(request, PurgeTopicResponse.class).thenAccept(answer -> {});
  }

  private int timeoutMs() {
    return (int) Math.min(Integer.MAX_VALUE, calls.cluster().config().requestTimeout().toMillis());
  }
}
