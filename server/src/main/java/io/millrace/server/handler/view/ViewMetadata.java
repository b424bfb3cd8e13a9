package io.millrace.server.handler.view;

import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import io.millrace.protocol.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.millrace.server.handler.QueueView;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import io.millrace.server.network.RequestLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Makes a view look like an empty topic with the partitions and leaders of its real one. */
record ViewMetadata(ViewContext broker) {

  CompletableFuture<Reply> describe(
      RequestContext context, MetadataRequest request, RequestHandler<MetadataRequest> next) {
    Set<MetadataRequestTopic> real = new LinkedHashSet<>();
    Map<String, Set<String>> askedAs = new HashMap<>();
    for (MetadataRequestTopic asked : Objects.requireNonNull(request.topics())) {
      String name = asked.name();
      if (name == null) {
        real.add(asked);
      } else {
        String topic = QueueView.topicOf(name);
        real.add(new MetadataRequestTopic(asked.topicId(), topic));
        askedAs.computeIfAbsent(topic, none -> new LinkedHashSet<>()).add(name);
      }
    }
    return next.handle(context, request.toBuilder().topics(List.copyOf(real)).build())
        .thenApply(
            reply ->
                reply.message() instanceof MetadataResponse response
                    ? Reply.of(renamed(response, askedAs))
                    : reply);
  }

  private static MetadataResponse renamed(
      MetadataResponse response, Map<String, Set<String>> askedAs) {
    List<MetadataResponseTopic> topics = new ArrayList<>();
    long copies = 0;
    for (MetadataResponseTopic topic : response.topics()) {
      Set<String> names = askedAs.remove(topic.name());
      if (names == null) {
        topics.add(topic);
      } else {
        copies += (names.size() - 1L) * topic.partitions().size();
        RequestLimits.checkAnswer(copies, "partitions of views");
        names.forEach(name -> topics.add(name.equals(topic.name()) ? topic : asView(topic, name)));
      }
    }
    return response.toBuilder().topics(topics).build();
  }

  /** Without an id, clients use the name. Without epochs, they do not check for truncation. */
  private static MetadataResponseTopic asView(MetadataResponseTopic topic, String name) {
    return topic.toBuilder()
        .name(name)
        .topicId(Uuid.ZERO)
        .partitions(
            topic.partitions().stream()
                .map(each -> each.toBuilder().leaderEpoch(-1).build())
                .toList())
        .build();
  }

  CompletableFuture<Reply> listOffsets(
      RequestContext context, ListOffsetsRequest request, RequestHandler<ListOffsetsRequest> next) {
    List<ListOffsetsTopic> plain = new ArrayList<>();
    List<ListOffsetsTopicResponse> topics = new ArrayList<>();
    for (ListOffsetsTopic topic : request.topics()) {
      QueueView view = QueueView.parse(topic.name());
      if (view == null) {
        plain.add(topic);
      } else {
        topics.add(
            new ListOffsetsTopicResponse(
                topic.name(),
                topic.partitions().stream()
                    .map(each -> start(context, view, each.partitionIndex()))
                    .toList()));
      }
    }
    return next.handle(context, request.toBuilder().topics(plain).build())
        .thenApply(
            reply -> {
              if (reply.message() instanceof ListOffsetsResponse response) {
                topics.addAll(response.topics());
              }
              return Reply.of(new ListOffsetsResponse(0, topics));
            });
  }

  private ListOffsetsPartitionResponse start(RequestContext context, QueueView view, int index) {
    return ListOffsetsPartitionResponse.builder()
        .partitionIndex(index)
        .errorCode(broker.find(context, view, index).error().code())
        .offset(0)
        .build();
  }
}
