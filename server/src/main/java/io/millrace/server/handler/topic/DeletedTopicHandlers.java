package io.millrace.server.handler.topic;

import io.millrace.concurrent.Clock;
import io.millrace.config.DynamicBrokerConfigs;
import io.millrace.metadata.image.DeletedTopicImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.image.TopicsImage;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.metadata.request.GracePeriod;
import io.millrace.metadata.request.PurgeTopics;
import io.millrace.metadata.request.Result;
import io.millrace.metadata.request.UndeleteTopic;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ListDeletedTopicsResponse;
import io.millrace.protocol.message.PurgeTopicRequest;
import io.millrace.protocol.message.PurgeTopicResponse;
import io.millrace.protocol.message.UndeleteTopicRequest;
import io.millrace.protocol.message.UndeleteTopicResponse;
import io.millrace.replication.BrokerSettings;
import io.millrace.replication.TopicSettings;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.handler.ControllerCalls;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lists, undeletes and purges the topics in their grace period. Any thread. */
final class DeletedTopicHandlers {

  private final MetadataClient metadata;
  private final ControllerCalls controller;
  private final Supplier<CompletableFuture<Void>> settled;
  private final Clock clock;
  private final BrokerSettings broker;
  private final TopicSettings topics;
  private final boolean deleteEnabled;

  DeletedTopicHandlers(
      NodeConfig config,
      MetadataClient metadata,
      ControllerCalls controller,
      Supplier<CompletableFuture<Void>> settled,
      Clock clock) {
    this.metadata = metadata;
    this.controller = controller;
    this.settled = settled;
    this.clock = clock;
    int nodeId = config.quorum().nodeId();
    this.broker = new BrokerSettings(nodeId, metadata::image, config.settings());
    this.topics = new TopicSettings(nodeId, metadata::image, config.topicConfigDefaults());
    this.deleteEnabled = config.topics().deleteEnabled();
  }

  /** The grace period of a topic that is deleted now. */
  GracePeriod gracePeriod() {
    long set = broker.get(DynamicBrokerConfigs.DELETE_GRACE);
    long byDefault = topics.logConfig("").fileDeleteDelayMs(); // no topic has this name
    return new GracePeriod(clock.graceStartMillis(), set < 0 ? byDefault : set, set < 0);
  }

  CompletableFuture<Reply> list(RequestContext context) {
    List<ListDeletedTopicsResponse.KeptTopic> found = new ArrayList<>();
    for (DeletedTopicImage deleted : metadata.image().topics().deleted().values()) {
      TopicImage topic = deleted.topic();
      if (context.permissions().sees(topic.name())) {
        found.add(
            new ListDeletedTopicsResponse.KeptTopic(
                topic.name(),
                topic.id(),
                topic.partitions().size(),
                deleted.deletedMs(),
                deleted.purgeMs()));
      }
    }
    found.sort(Comparator.comparingLong(ListDeletedTopicsResponse.KeptTopic::deletedMs));
    return CompletableFuture.completedFuture(
        Reply.of(ListDeletedTopicsResponse.builder().topics(found).build()));
  }

  CompletableFuture<Reply> undelete(RequestContext context, UndeleteTopicRequest request) {
    Result refusal = refusal(context, request);
    if (refusal != null) {
      return CompletableFuture.completedFuture(undeleted(refusal, List.of()));
    }
    return controller
        .send(
            context,
            new UndeleteTopic(request.topicId(), request.replace() ? gracePeriod() : null),
            request.timeoutMs(),
            response -> undeleted(response.result(), response.incomplete()),
            failure -> undeleted(failure, List.of()))
        .thenCompose(reply -> settled.get().thenApply(done -> reply));
  }

  private @Nullable Result refusal(RequestContext context, UndeleteTopicRequest request) {
    Result forbidden = context.permissions().checkCreation(request.topic());
    if (forbidden != null) {
      return forbidden;
    }
    if (request.replace() && !deleteEnabled) {
      return Result.of(ErrorCode.TOPIC_DELETION_DISABLED, "delete.topic.enable=false");
    }
    TopicsImage image = metadata.image().topics();
    boolean isRepeated = request.topicId().equals(image.idsByName().get(request.topic()));
    return isRepeated || find(image, request.topic(), request.topicId()) != null
        ? null
        : Result.of(
            ErrorCode.INVALID_REQUEST,
            "no deleted topic "
                + request.topic()
                + " with the id "
                + request.topicId()
                + " is in its grace period");
  }

  private static Reply undeleted(Result result, List<Integer> incomplete) {
    return Reply.of(
        UndeleteTopicResponse.builder()
            .errorCode(result.error().code())
            .errorMessage(result.message())
            .incompletePartitions(incomplete)
            .build());
  }

  CompletableFuture<Reply> purge(RequestContext context, PurgeTopicRequest request) {
    DeletedTopicImage deleted = find(metadata.image().topics(), request.topic(), request.topicId());
    if (deleted == null) {
      return CompletableFuture.completedFuture(purged(Result.OK));
    }
    return controller.send(
        context,
        new PurgeTopics(Map.of(request.topicId(), deleted.deletedMs())),
        request.timeoutMs(),
        DeletedTopicHandlers::purged,
        DeletedTopicHandlers::purged);
  }

  private static Reply purged(Result result) {
    return Reply.of(
        PurgeTopicResponse.builder()
            .errorCode(result.error().code())
            .errorMessage(result.message())
            .build());
  }

  /** The id must belong to the name, because permissions were checked for the name. */
  private static @Nullable DeletedTopicImage find(TopicsImage image, String name, Uuid id) {
    DeletedTopicImage deleted = image.deleted().get(id);
    return deleted != null && deleted.topic().name().equals(name) ? deleted : null;
  }
}
