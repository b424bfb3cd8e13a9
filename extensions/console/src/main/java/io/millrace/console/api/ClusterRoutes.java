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
import io.millrace.client.report.DiskReport;
import io.millrace.console.http.HttpException;
import io.millrace.console.http.Request;
import io.millrace.console.http.Router;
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
  private static final ClusterHealth.Problem QUORUM_IS_DOWN =
      new ClusterHealth.Problem(
          "The metadata quorum does not answer",
          "Start the voters that are down: more than half of them must run. Until then, no leader can be elected, and the states of nodes and partitions may be out of date.");

  record Cluster(
      @Nullable String id,
      String status,
      List<ClusterHealth.Problem> problems,
      int topics,
      int partitions,
      int leaderless,
      int underReplicated,
      List<Node> nodes,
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
    router.get("/api/v1/cluster", ClusterRoutes::describe);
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
    Optional<QuorumDescription> quorum = Calls.optional(admin.describeQuorum());
    List<TopicDescription> topics =
        VisibleTopics.all(request).map(VisibleTopics::describe).toList();
    ClusterHealth health =
        ClusterHealth.of(cluster, quorum.orElse(NO_QUORUM), topics, disks.join());

    // Without a quorum, even running brokers count as fenced, so any other advice would mislead.
    List<ClusterHealth.Problem> problems =
        quorum.isEmpty() ? List.of(QUORUM_IS_DOWN) : health.problems();
    String status = problems.isEmpty() ? "healthy" : "degraded";

    return new Cluster(
        cluster.clusterId(),
        quorum.isEmpty() || !health.leaderless().isEmpty() ? "critical" : status,
        problems,
        (int) topics.stream().filter(topic -> !topic.internal()).count(),
        health.partitions(),
        health.leaderless().size(),
        health.underReplicated().size(),
        cluster.brokers().stream()
            .sorted(Comparator.comparingInt(BrokerInfo::id))
            .map(broker -> node(broker, health))
            .toList(),
        quorum.map(ClusterRoutes::quorum).orElse(null));
  }

  private static Node node(BrokerInfo broker, ClusterHealth health) {
    ClusterHealth.Load load = health.load(broker.id());
    List<Disk> disks =
        health.disks().byBroker().getOrDefault(broker.id(), List.of()).stream()
            .map(ClusterRoutes::disk)
            .toList();
    return new Node(
        broker.id(),
        broker.host() + ":" + broker.port(),
        broker.rack(),
        !broker.fenced(),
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
