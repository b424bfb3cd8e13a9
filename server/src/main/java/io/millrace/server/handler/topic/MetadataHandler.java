package io.millrace.server.handler.topic;

import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.metadata.request.Result;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.TopicNames;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.millrace.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.millrace.server.handler.AuthorizedOperations;
import io.millrace.server.handler.ClusterView;
import io.millrace.server.handler.InternalTopics;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Returns the brokers, topics and leaders. If a requested topic does not exist, and the node and
 * the client allow it, creates it first and then answers, so that the client does not have to
 * retry.
 */
final class MetadataHandler implements RequestHandler<MetadataRequest> {
  private static final short FIRST_WITH_AUTO_CREATION_FLAG = 4;
  private static final short FIRST_WITH_IDS_IN_REQUEST = 12;

  private final MetadataClient metadata;
  private final TopicAutoCreator autoCreator;

  MetadataHandler(MetadataClient metadata, TopicAutoCreator autoCreator) {
    this.metadata = metadata;
    this.autoCreator = autoCreator;
  }

  @Override
  public CompletableFuture<Reply> handle(RequestContext context, MetadataRequest request) {
    Set<String> missing = missingTopics(context, request);
    Map<String, ErrorCode> failures = new HashMap<>();
    for (String name : missing) {
      Result refusal = context.permissions().checkCreation(name);
      if (refusal != null) {
        failures.put(name, refusal.error());
      }
    }
    missing.removeAll(failures.keySet());
    if (missing.isEmpty()) {
      return CompletableFuture.completedFuture(Reply.of(answer(context, request, failures)));
    }
    return autoCreator
        .create(missing, context)
        .thenApply(
            more -> {
              failures.putAll(more);
              return Reply.of(answer(context, request, failures));
            });
  }

  private Set<String> missingTopics(RequestContext context, MetadataRequest request) {
    List<MetadataRequestTopic> topics = request.topics();
    boolean allowed =
        autoCreator.isEnabled()
            && (context.version() < FIRST_WITH_AUTO_CREATION_FLAG
                || request.allowAutoTopicCreation());
    Set<String> missing = new LinkedHashSet<>();
    if (topics == null || !allowed) {
      return missing;
    }
    MetadataImage image = metadata.image();

    for (MetadataRequestTopic topic : topics) {
      String name = topic.name();
      if (name != null
          && context.permissions().sees(name)
          && TopicNames.problem(name) == null
          && image.topics().topic(name) == null) {
        missing.add(name);
      }
    }
    return missing;
  }

  private MetadataResponse answer(
      RequestContext context, MetadataRequest request, Map<String, ErrorCode> creationFailures) {
    MetadataImage image = metadata.image();
    ClusterView view = new ClusterView(image, context.listener());
    List<MetadataResponseBroker> brokers = new ArrayList<>();
    for (ClusterView.Reachable reachable : view.brokers()) {
      brokers.add(
          new MetadataResponseBroker(
              reachable.broker().id(),
              reachable.endpoint().host(),
              reachable.endpoint().port(),
              reachable.broker().rack()));
    }
    boolean clusterOperations =
        context.version() >= 8
            && context.version() <= 10
            && request.includeClusterAuthorizedOperations();
    return MetadataResponse.builder()
        .brokers(brokers)
        .clusterId(image.cluster().clusterId())
        .controllerId(view.controllerId(metadata.controllerId()))
        .topics(topics(context, request, view, creationFailures))
        .clusterAuthorizedOperations(
            clusterOperations
                ? AuthorizedOperations.of(context, Resource.CLUSTER)
                : AuthorizedOperations.NOT_ASKED)
        .build();
  }

  private static List<MetadataResponseTopic> topics(
      RequestContext context,
      MetadataRequest request,
      ClusterView view,
      Map<String, ErrorCode> creationFailures) {
    boolean withOperations = context.version() >= 8 && request.includeTopicAuthorizedOperations();
    List<MetadataResponseTopic> answers = new ArrayList<>();
    List<MetadataRequestTopic> wanted = request.topics();
    // Null asks for all; so does an empty list in version 0, which has no null.
    if (wanted == null || (context.version() == 0 && wanted.isEmpty())) {
      for (TopicImage topic : view.image().topics().byName()) {
        if (context.permissions().sees(topic.name())) {
          answers.add(topic(context, view, topic, withOperations));
        }
      }
      return answers;
    }
    // Each topic is described once, or a small request could need any amount of memory.
    Set<@Nullable Object> seen = new HashSet<>();
    for (MetadataRequestTopic one : wanted) {
      if (seen.add(one.topicId().equals(Uuid.ZERO) ? one.name() : one.topicId())) {
        answers.add(wanted(context, view, one, withOperations, creationFailures));
      }
    }
    if (!context.peer().software().toleratesTopicsWithoutName()) {
      answers.removeIf(answer -> answer.name() == null);
    }
    return answers;
  }

  private static MetadataResponseTopic wanted(
      RequestContext context,
      ClusterView view,
      MetadataRequestTopic wanted,
      boolean withOperations,
      Map<String, ErrorCode> creationFailures) {
    String name = wanted.name();
    boolean byId = !wanted.topicId().equals(Uuid.ZERO);
    if (byId && context.version() < FIRST_WITH_IDS_IN_REQUEST) {
      return failed(ErrorCode.INVALID_REQUEST, name == null ? "" : name, wanted.topicId());
    }
    if (byId) {
      TopicImage topic = view.image().topics().topic(wanted.topicId());
      if (topic == null) {
        return failed(ErrorCode.UNKNOWN_TOPIC_ID, null, wanted.topicId());
      }
      Result refusal = context.permissions().checkById(AclOperation.DESCRIBE, topic.name());
      return refusal == null
          ? topic(context, view, topic, withOperations)
          : failed(refusal.error(), null, wanted.topicId());
    }
    Result refusal =
        name == null
            ? null
            : context.permissions().check(AclOperation.DESCRIBE, Resource.topic(name));
    if (refusal != null) {
      return failed(refusal.error(), name, Uuid.ZERO);
    }
    TopicImage topic = name == null ? null : view.image().topics().topic(name);
    if (topic != null) {
      return topic(context, view, topic, withOperations);
    }
    String shown = name == null ? "" : name;
    if (TopicNames.problem(name) != null) {
      return failed(ErrorCode.INVALID_TOPIC_EXCEPTION, shown, Uuid.ZERO);
    }
    // kafka-python needs the operations of a missing topic too.
    return MetadataResponseTopic.builder()
        .errorCode(
            creationFailures.getOrDefault(shown, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION).code())
        .name(shown)
        .topicAuthorizedOperations(operations(context, shown, withOperations))
        .build();
  }

  private static MetadataResponseTopic failed(ErrorCode error, @Nullable String name, Uuid id) {
    return MetadataResponseTopic.builder().errorCode(error.code()).name(name).topicId(id).build();
  }

  private static MetadataResponseTopic topic(
      RequestContext context, ClusterView view, TopicImage topic, boolean withOperations) {
    List<MetadataResponsePartition> partitions = new ArrayList<>(topic.partitions().size());
    for (PartitionImage partition : topic.partitions()) {
      ErrorCode error = view.leaderError(partition);
      partitions.add(
          MetadataResponsePartition.builder()
              .errorCode(error.code())
              .partitionIndex(partition.partition())
              .leaderId(error == ErrorCode.LEADER_NOT_AVAILABLE ? -1 : partition.leader())
              .leaderEpoch(context.version() >= 7 ? partition.leaderEpoch() : -1)
              .replicaNodes(partition.replicas())
              .isrNodes(partition.isr())
              .offlineReplicas(
                  context.version() >= 5 ? view.offlineReplicas(topic, partition) : List.of())
              .build());
    }
    return MetadataResponseTopic.builder()
        .name(topic.name())
        .topicId(topic.id())
        .isInternal(InternalTopics.isInternal(topic.name()))
        .partitions(partitions)
        .topicAuthorizedOperations(operations(context, topic.name(), withOperations))
        .build();
  }

  private static int operations(RequestContext context, String topic, boolean isAsked) {
    return isAsked
        ? AuthorizedOperations.of(context, Resource.topic(topic))
        : AuthorizedOperations.NOT_ASKED;
  }
}
