package io.millrace.console.api;

import io.millrace.client.Admin;
import io.millrace.client.GroupDescription;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.TopicDescription;
import io.millrace.client.TopicPartition;
import io.millrace.client.report.GroupLag;
import io.millrace.client.report.OffsetResets;
import io.millrace.client.report.ResetRule;
import io.millrace.client.report.Topics;
import io.millrace.console.http.HttpException;
import io.millrace.console.http.Request;
import io.millrace.console.http.Router;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of a group. A reset has two steps, so that it sets exactly the offsets that the
 * preview showed.
 */
final class OffsetRoutes {
  record Position(
      String topic,
      int partition,
      @Nullable Long committed,
      @Nullable Long endOffset,
      @Nullable Long lag,
      @Nullable Long lagMs,
      @Nullable Long deleted,
      @Nullable String clientId) {}

  record Planned(String topic, int partition, @Nullable Long committed, long offset, String note) {}

  record NewOffsets(@Nullable List<NewOffset> offsets) {}

  record NewOffset(@Nullable String topic, @Nullable Integer partition, @Nullable Long offset) {}

  private enum Target {
    EARLIEST,
    LATEST,
    TIME,
    OFFSET,
    SHIFT
  }

  private OffsetRoutes() {}

  static void addTo(Router router) {
    router.get("/api/v1/groups/{group}/offsets", OffsetRoutes::list);
    router.patch("/api/v1/groups/{group}/offsets", OffsetRoutes::alter);
    router.get("/api/v1/groups/{group}/offsets/preview", OffsetRoutes::preview);
  }

  private static Page<Position> list(Request request) {
    var order =
        new SortOrder<GroupLag.Row>(request)
            .by("lag", GroupLag.Row::lag)
            .by("lagMs", GroupLag.Row::lagMillis);
    var rows = GroupRoutes.lag(request.caller().lookups(), GroupRoutes.named(request));
    return Page.of(request, order.apply(rows)).map(OffsetRoutes::position);
  }

  private static Position position(GroupLag.Row row) {
    return new Position(
        row.partition().topic(),
        row.partition().partition(),
        row.committed() == null ? null : row.committed().offset(),
        row.offsets() == null ? null : row.offsets().end(),
        row.lag(),
        row.lagMillis(),
        row.offsets() == null ? null : row.offsets().lost(),
        row.member() == null ? null : row.member().clientId());
  }

  private static List<Planned> preview(Request request) {
    Admin admin = request.caller().admin();
    var committed = admin.committedOffsets(GroupRoutes.named(request).groupId()).join();
    List<TopicDescription> topics =
        request
            .query("topic")
            .map(name -> List.of(admin.describeTopic(name).join()))
            .orElseGet(
                () ->
                    Topics.describe(
                            admin,
                            committed.keySet().stream()
                                .map(TopicPartition::topic)
                                .distinct()
                                .toList())
                        .join());
    int only = request.intQuery("partition", -1, 0, Integer.MAX_VALUE);
    List<TopicPartition> partitions =
        Topics.partitionsOf(topics).keySet().stream()
            .filter(one -> only < 0 || one.partition() == only)
            .toList();
    if (partitions.isEmpty()) {
      throw new IllegalArgumentException(
          only < 0
              ? "the group has no committed offsets; name a topic"
              : "there is no partition " + only);
    }
    return OffsetResets.preview(admin, partitions, committed, rule(request, partitions))
        .join()
        .stream()
        .map(
            reset ->
                new Planned(
                    reset.partition().topic(),
                    reset.partition().partition(),
                    reset.from(),
                    reset.to(),
                    reset.note()))
        .toList();
  }

  private static ResetRule rule(Request request, List<TopicPartition> partitions) {
    request.allowOnly("to", "time", "offset", "by", "topic", "partition");
    Target target = Inputs.choice("to", request.query("to").orElse(null), Target.class);
    Map.of("time", Target.TIME, "offset", Target.OFFSET, "by", Target.SHIFT)
        .forEach(
            (parameter, needed) -> {
              if (target != needed && request.query(parameter).isPresent()) {
                throw new IllegalArgumentException(
                    "'" + parameter + "' needs to=" + Inputs.name(needed));
              }
            });
    return switch (target) {
      case EARLIEST -> ResetRule.toEarliest();
      case LATEST -> ResetRule.toLatest();
      case TIME ->
          OffsetResets.toTime(
                  request.caller().admin(),
                  partitions,
                  Inputs.time(request.query("time").orElse("")))
              .join();
      case OFFSET ->
          ResetRule.toOffset(
              Inputs.number("offset", request.query("offset").orElse(""), Long.MAX_VALUE));
      case SHIFT ->
          shiftBy(
              request
                  .longQuery("by")
                  .orElseThrow(() -> new IllegalArgumentException("'by' is missing")));
    };
  }

  /** A partition without a committed offset counts from its start, as its lag does. */
  private static ResetRule shiftBy(long records) {
    return now ->
        ResetRule.shiftBy(records)
            .target(
                now.committed() == null
                    ? now.withCommitted(new OffsetAndMetadata(now.start()))
                    : now);
  }

  private static CompletableFuture<Void> alter(Request request) {
    GroupDescription group = GroupRoutes.named(request);
    if (!OffsetResets.isIdle(group)) {
      throw new HttpException(
          409,
          "group '"
              + group.groupId()
              + "' has members, so its offsets were not changed; stop its consumers and try again");
    }
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (NewOffset one : Inputs.nonEmpty("offsets", request.body(NewOffsets.class).offsets())) {
      offsets.put(
          new TopicPartition(
              Inputs.required("topic", one.topic()), Inputs.required("partition", one.partition())),
          new OffsetAndMetadata(Inputs.required("offset", one.offset())));
    }
    // The coordinator would set the other offsets, and refuse only the wrong ones.
    for (TopicPartition partition : offsets.keySet()) {
      VisibleTopics.partition(
          VisibleTopics.named(request, partition.topic()), partition.partition());
      request.caller().require(AclOperation.READ, Resource.topic(partition.topic()));
    }
    return CompletableFuture.allOf(
        request
            .caller()
            .admin()
            .alterGroupOffsets(group.groupId(), offsets)
            .values()
            .toArray(CompletableFuture<?>[]::new));
  }
}
