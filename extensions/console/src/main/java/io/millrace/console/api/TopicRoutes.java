package io.millrace.console.api;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.client.NewTopic;
import io.millrace.client.PartitionTiers;
import io.millrace.client.TopicPartition;
import io.millrace.client.report.DiskReport;
import io.millrace.client.report.PartitionOffsets;
import io.millrace.client.report.TierReport;
import io.millrace.console.http.Request;
import io.millrace.console.http.Response;
import io.millrace.console.http.Router;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import io.millrace.server.handler.InternalTopics;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Topics and their partitions. */
final class TopicRoutes {
  record Topic(
      String name,
      boolean internal,
      int partitions,
      int replicationFactor,
      int leaderless,
      int underReplicated,
      @Nullable Long records) {}

  record Partition(
      int partition,
      @Nullable Integer leader,
      List<Integer> replicas,
      List<Integer> inSync,
      List<Integer> adding,
      @Nullable Long startOffset,
      @Nullable Long endOffset) {}

  record Broker(int id, boolean up, @Nullable Long bytes) {}

  record Creation(
      @Nullable String name,
      @Nullable Integer partitions,
      @Nullable Short replicationFactor,
      @Nullable Map<String, String> configs) {}

  record Growth(@Nullable Integer partitions) {}

  private enum Show {
    USER,
    ALL,
    UNHEALTHY
  }

  private TopicRoutes() {}

  static void addTo(Router router) {
    router.get("/api/v1/topics", TopicRoutes::list);
    router.post("/api/v1/topics", TopicRoutes::create);
    router.get(
        "/api/v1/topics/{topic}",
        request -> summarize(request, List.of(VisibleTopics.named(request))).get(0));
    router.patch("/api/v1/topics/{topic}", TopicRoutes::addPartitions);
    router.delete(
        "/api/v1/topics/{topic}",
        request -> request.caller().admin().deleteTopic(request.path("topic")));
    router.get("/api/v1/topics/{topic}/partitions", TopicRoutes::partitions);
    router.get("/api/v1/topics/{topic}/tiers", TopicRoutes::tiers);
    router.get("/api/v1/topics/{topic}/brokers", TopicRoutes::brokers);
  }

  private static Page<Topic> list(Request request) {
    Predicate<TopicImage> shown =
        switch (Inputs.choiceOr("show", request.query("show").orElse(null), Show.USER)) {
          case USER -> topic -> !InternalTopics.isInternal(topic.name());
          case ALL -> topic -> true;
          case UNHEALTHY ->
              topic ->
                  topic.partitions().stream()
                      .anyMatch(one -> !one.hasLeader() || isUnderReplicated(one));
        };
    Page<TopicImage> page =
        Page.search(request, VisibleTopics.all(request).filter(shown), TopicImage::name);
    return page.withItems(summarize(request, page.items()));
  }

  private static List<Topic> summarize(Request request, List<TopicImage> topics) {
    List<TopicPartition> partitions =
        topics.stream()
            .flatMap(topic -> VisibleTopics.withLeader(topic, topic.partitions()).stream())
            .toList();
    var logs =
        PartitionOffsets.read(request.caller().admin(), partitions).join().values().stream()
            .collect(Collectors.groupingBy(log -> log.partition().topic()));
    return topics.stream()
        .map(topic -> summary(topic, logs.getOrDefault(topic.name(), List.of())))
        .toList();
  }

  private static Topic summary(TopicImage topic, List<PartitionOffsets> logs) {
    List<PartitionImage> partitions = topic.partitions();
    long records = logs.stream().mapToLong(log -> log.end() - log.start()).sum();
    return new Topic(
        topic.name(),
        InternalTopics.isInternal(topic.name()),
        partitions.size(),
        partitions.get(0).replicationFactor(),
        (int) partitions.stream().filter(one -> !one.hasLeader()).count(),
        (int) partitions.stream().filter(TopicRoutes::isUnderReplicated).count(),
        logs.size() == partitions.size() ? records : null);
  }

  private static boolean isUnderReplicated(PartitionImage partition) {
    return partition.hasLeader() && partition.isr().size() < partition.replicationFactor();
  }

  private static Response create(Request request) {
    Creation body = request.body(Creation.class);
    Map<String, String> configs = Objects.requireNonNullElse(body.configs(), Map.of());
    configs.forEach(Inputs::required);
    NewTopic topic =
        NewTopic.of(
            Inputs.required("name", body.name()),
            Objects.requireNonNullElse(body.partitions(), NewTopic.BROKER_DEFAULT),
            Objects.requireNonNullElse(body.replicationFactor(), (short) NewTopic.BROKER_DEFAULT));
    request.caller().admin().createTopic(topic.withConfigs(configs)).join();
    return Response.json(201, Map.of("name", topic.name()));
  }

  private static Void addPartitions(Request request) {
    int total = Inputs.required("partitions", request.body(Growth.class).partitions());
    return Calls.only(
        request.caller().admin().createPartitions(Map.of(request.path("topic"), total), false));
  }

  private static Page<Partition> partitions(Request request) {
    TopicImage topic = VisibleTopics.named(request);
    Page<PartitionImage> page = Page.of(request, topic.partitions());
    var logs =
        PartitionOffsets.read(
                request.caller().admin(), VisibleTopics.withLeader(topic, page.items()))
            .join();
    return page.map(
        one -> partition(one, logs.get(new TopicPartition(topic.name(), one.partition()))));
  }

  private static Partition partition(PartitionImage state, @Nullable PartitionOffsets log) {
    return new Partition(
        state.partition(),
        state.hasLeader() ? state.leader() : null,
        state.replicas(),
        state.isr(),
        state.addingReplicas(),
        log == null ? null : log.start(),
        log == null ? null : log.end());
  }

  private static List<PartitionTiers> tiers(Request request) {
    TopicImage topic = VisibleTopics.named(request);
    List<PartitionImage> shown = Page.of(request, topic.partitions()).items();
    List<Integer> leaders =
        shown.stream().filter(PartitionImage::hasLeader).map(PartitionImage::leader).toList();
    var found = TierReport.read(request.caller().admin(), topic.name(), leaders).join();
    return shown.stream().flatMap(one -> Stream.ofNullable(found.get(one.partition()))).toList();
  }

  private static List<Broker> brokers(Request request) {
    String topic = VisibleTopics.named(request).name();
    Admin admin = request.caller().admin();
    List<BrokerInfo> brokers = admin.describeCluster().join().brokers();
    Map<Integer, Long> bytes = new HashMap<>();
    // Asking without the permission would fill the audit log while the page is open.
    if (request.caller().permissions().allows(AclOperation.DESCRIBE, Resource.CLUSTER)) {
      DiskReport.read(admin, brokers)
          .join()
          .sizes()
          .forEach((id, sizes) -> bytes.put(id, bytesOf(topic, sizes)));
    }
    return brokers.stream()
        .map(broker -> new Broker(broker.id(), !broker.fenced(), bytes.get(broker.id())))
        .sorted(Comparator.comparingInt(Broker::id))
        .toList();
  }

  private static long bytesOf(String topic, Map<TopicPartition, Long> sizes) {
    return sizes.entrySet().stream()
        .filter(size -> size.getKey().topic().equals(topic))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}
