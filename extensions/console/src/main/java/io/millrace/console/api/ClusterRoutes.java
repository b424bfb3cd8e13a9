package io.millrace.console.api;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.client.ClusterDescription;
import io.millrace.client.ConfigChange;
import io.millrace.client.ConfigResource;
import io.millrace.client.LogDirectory;
import io.millrace.client.QuorumDescription;
import io.millrace.client.TopicDescription;
import io.millrace.client.report.ClusterHealth;
import io.millrace.client.report.DiskMove;
import io.millrace.client.report.DiskReport;
import io.millrace.client.report.RackReport;
import io.millrace.console.http.HttpException;
import io.millrace.console.http.Request;
import io.millrace.console.http.Router;
import io.millrace.health.Check;
import io.millrace.health.HealthReport;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The cluster's health, its nodes with their disks, and draining a node. */
final class ClusterRoutes {
  private static final QuorumDescription NO_QUORUM =
      new QuorumDescription(-1, -1, -1, List.of(), List.of());

  record Cluster(
      @Nullable String id,
      String status,
      List<ClusterHealth.Problem> problems,
      int topics,
      int partitions,
      @Nullable Integer leaderless,
      @Nullable Integer underReplicated,
      List<Node> nodes,
      List<DiskMove> diskMoves,
      @Nullable Quorum quorum) {}

  record Node(
      int id,
      String address,
      @Nullable String rack,
      boolean up,
      String condition,
      int leaders,
      int replicas,
      List<Disk> disks) {}

  record Disk(String path, boolean failed, long totalBytes, long freeBytes, long logBytes) {}

  record Quorum(int leader, int term, List<Voter> voters) {}

  record Voter(int id, boolean up, long lag) {}

  private ClusterRoutes() {}

  static void addTo(Router router) {
    router.get("/api/v1/health", request -> HealthView.of(request.caller().health()));
    router.get("/api/v1/cluster", ClusterRoutes::describe);
    router.get("/api/v1/rack-traffic", ClusterRoutes::rackTraffic);
    router.put(
        "/api/v1/nodes/{node}/drain",
        request -> configure(request, ConfigChange.set(MetadataImage.DRAIN, "true")));
    router.delete(
        "/api/v1/nodes/{node}/drain",
        request -> configure(request, ConfigChange.delete(MetadataImage.DRAIN)));
  }

  /** Unlike {@link ClusterHealth#read}, this also answers while the quorum is down. */
  private static Cluster describe(Request request) {
    request.caller().require(AclOperation.DESCRIBE, Resource.CLUSTER);
    Admin admin = request.caller().admin();
    ClusterDescription cluster = admin.describeCluster().join();
    CompletableFuture<DiskReport> disks = DiskReport.read(admin, cluster.brokers());
    HealthReport report = request.caller().health();
    Optional<QuorumDescription> quorum =
        report.has(Check.NO_CONTROLLER) ? Optional.empty() : Calls.optional(admin.describeQuorum());
    List<TopicDescription> topics =
        VisibleTopics.all(request).map(VisibleTopics::describe).toList();
    ClusterHealth health =
        ClusterHealth.of(cluster, quorum.orElse(NO_QUORUM), topics, disks.join());

    return new Cluster(
        cluster.clusterId(),
        report.status().label(),
        ClusterHealth.Problem.of(report),
        (int) topics.stream().filter(topic -> !topic.internal()).count(),
        health.partitions(),
        report.has(Check.NO_CONTROLLER) ? null : report.count(Check.NO_LEADER),
        report.has(Check.NO_CONTROLLER) ? null : report.count(Check.UNDER_REPLICATED),
        cluster.brokers().stream()
            .sorted(Comparator.comparingInt(BrokerInfo::id))
            .map(broker -> node(broker, health, isUp(broker.id(), request, report)))
            .toList(),
        DiskMove.of(health.disks()),
        quorum.map(ClusterRoutes::quorum).orElse(null));
  }

  private static RackReport rackTraffic(Request request) {
    request.caller().require(AclOperation.DESCRIBE, Resource.CLUSTER);
    Admin admin = request.caller().admin();
    return RackReport.read(admin, admin.describeCluster().join().brokers()).join();
  }

  /** Without a quorum, nobody fences the dead, so a broker must also have answered. */
  static boolean isUp(int broker, Request request, HealthReport report) {
    BrokerImage state = request.caller().image().cluster().broker(broker);
    return state != null
        && !state.fenced()
        && report.findings().stream()
            .noneMatch(one -> one.is(Check.BROKER_SILENT) && one.subject().node() == broker);
  }

  private static Node node(BrokerInfo broker, ClusterHealth health, boolean up) {
    ClusterHealth.Load load = health.load(broker.id());
    List<Disk> disks =
        health.disks().byBroker().getOrDefault(broker.id(), List.of()).stream()
            .map(ClusterRoutes::disk)
            .toList();
    return new Node(
        broker.id(),
        broker.host() + ":" + broker.port(),
        broker.rack(),
        up,
        Inputs.name(broker.condition()),
        load.leaders(),
        Math.max(load.replicas(), broker.replicaCount()),
        disks);
  }

  private static Disk disk(LogDirectory directory) {
    long logBytes = directory.sizes().values().stream().mapToLong(Long::longValue).sum();
    return new Disk(
        directory.path(),
        directory.failed(),
        directory.totalBytes(),
        directory.usableBytes(),
        logBytes);
  }

  private static Quorum quorum(QuorumDescription quorum) {
    return new Quorum(
        quorum.leaderId(),
        quorum.leaderEpoch(),
        quorum.voters().stream()
            .map(voter -> new Voter(voter.id(), quorum.isAlive(voter), quorum.lag(voter)))
            .sorted(Comparator.comparingInt(Voter::id))
            .toList());
  }

  private static Void configure(Request request, ConfigChange change) {
    request.caller().require(AclOperation.ALTER_CONFIGS, Resource.CLUSTER);
    int id = Inputs.pathNumber(request, "node");
    Admin admin = request.caller().admin();
    if (admin.describeCluster().join().brokers().stream().noneMatch(broker -> broker.id() == id)) {
      throw new HttpException(404, "the cluster has no node " + id);
    }
    return Calls.only(
        admin.alterConfigs(Map.of(ConfigResource.broker(id), List.of(change)), false));
  }
}
