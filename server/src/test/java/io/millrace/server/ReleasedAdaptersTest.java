package io.millrace.server;

import static io.millrace.testing.Await.await;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.ManualLoop;
import io.millrace.log.DiskDelay;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.legacy.LegacyForm;
import io.millrace.protocol.legacy.LegacyForms;
import io.millrace.protocol.message.ActForUserRequest;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.GetNodeReportRequest;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.message.PrivateRequest;
import io.millrace.protocol.message.PrivateResponse;
import io.millrace.protocol.message.ProbeBrokerRequest;
import io.millrace.protocol.message.ProbeBrokerResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.server.acl.AccessControl;
import io.millrace.server.acl.Authorizer;
import io.millrace.server.acl.Permissions;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.RemoteStorageConfig;
import io.millrace.server.embedded.EmbeddedCluster;
import io.millrace.server.handler.view.QueueViews;
import io.millrace.server.handler.view.ViewContext;
import io.millrace.server.identity.AuditLog;
import io.millrace.server.metrics.ServerMetrics;
import io.millrace.server.network.Peer;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import io.millrace.server.network.RequestProcessor;
import io.millrace.server.peer.NodeReports;
import io.millrace.server.peer.PeerRequests;
import io.millrace.server.peer.Probes;
import io.millrace.server.storage.ClusterMetadata;
import io.millrace.server.storage.ClusterStore;
import io.millrace.server.storage.Restore;
import io.millrace.server.storage.StorageRequests;
import io.millrace.server.storage.StorageUpkeep;
import io.millrace.store.DirectoryBucket;
import io.millrace.testing.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The classes that only programs written against 1.0.0 use. */
@SuppressWarnings("deprecation")
class ReleasedAdaptersTest {
  private static final Authorizer NO_SUPER_USERS = new Authorizer(Set.of(), false);
  private static final short REFUSED = ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code();

  private final Clock clock = Clock.system();
  private final Peer peer = new Peer("test", new ManualLoop());
  private final Next open = new Next(Permissions.all());
  private final Next closed =
      new Next(
          new AccessControl(NO_SUPER_USERS, MetadataImage.EMPTY::acls, new AuditLog(clock))
              .unaudited(peer.identity(), ApiKey.METADATA));

  /** The program's own processor, which answers ListOffsets without any topic. */
  private record Next(Permissions granted) implements RequestProcessor {
    static final ResponseMessage ANSWER = new ListOffsetsResponse(0, List.of());

    @Override
    public boolean accepts(ApiKey apiKey, short version) {
      return true;
    }

    @Override
    public Permissions permissionsOf(RequestContext context) {
      return granted;
    }

    @Override
    public CompletableFuture<Reply> process(RequestContext context, RequestMessage request) {
      return completedFuture(Reply.of(ANSWER));
    }
  }

  @Test
  void responder_answersPermittedProbes_andPassesOtherRequestsOn() {
    var responder = new Probes.Responder(open, () -> new DiskDelay("data", 1, 2));
    var probe = new ProbeBrokerRequest();

    assertThat(((ProbeBrokerResponse) sendOldForm(responder, probe)).diskDirectory())
        .isEqualTo("data");
    assertThat(sendOldForm(new Probes.Responder(closed, responder.disk()), probe).errorCode())
        .isEqualTo(REFUSED);
    assertThat(send(responder, ListOffsetsRequest.builder().build())).isSameAs(Next.ANSWER);
  }

  @Test
  void peerRequests_giveReports_andLetOnlySuperUsersActForOthers() {
    var reports = new NodeReports();
    reports.offer("weather", subject -> completedFuture(Map.of(subject, "sunny")));
    var ordinary = new PeerRequests(open, NO_SUPER_USERS, reports);
    var superUser = new Authorizer(Set.of(peer.identity().principal()), false);
    var act = new ActForUserRequest("User:alice", ByteBuffer.allocate(4), 0);

    assertThat(sendOldForm(ordinary, new GetNodeReportRequest("weather", "today")).toString())
        .contains("sunny");
    assertThat(sendOldForm(ordinary, act).errorCode()).isEqualTo(REFUSED);
    assertThat(sendOldForm(new PeerRequests(open, superUser, reports), act).errorCode()).isZero();
    assertThat(peer.identity().principal()).hasToString("User:alice");
  }

  @Test
  void queueViews_answerForViews_withThePermissionsOfTheirContext() {
    var request =
        Messages.request(
            ApiKey.LIST_OFFSETS,
            ApiKey.LIST_OFFSETS.highestVersion(),
            Map.of("name", "__queue.jobs"));

    assertThat(Messages.errorsOf(send(views(open.granted), request)))
        .contains(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(Messages.errorsOf(send(views(closed.granted), request)))
        .contains(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  @SuppressWarnings("NullAway") // ListOffsets needs no share partitions
  private RequestProcessor views(Permissions granted) {
    return new QueueViews(
        open,
        new ViewContext(
            1,
            1,
            () -> MetadataImage.EMPTY,
            null,
            context -> granted,
            (node, view) -> completedFuture(ErrorCode.NONE),
            peer.loop(),
            clock));
  }

  @Test
  void storageUpkeep_savesOffsets_thatARestoreDoesNotRewind(@TempDir Path directory)
      throws IOException {
    Path bucket = Files.createDirectory(directory.resolve("bucket"));
    Properties properties = EmbeddedCluster.planNode(directory.resolve("node"));
    properties.setProperty("offsets.topic.num.partitions", "1");
    properties.setProperty("remote.storage.url", "file://" + bucket);
    properties.setProperty("remote.storage.backup.interval.ms", "86400000");
    try (Node node = EmbeddedCluster.startNode(properties)) {
      createTieredTopic(node, "orders");
      GroupCalls.awaitCoordinator(List.of(node), "billing");
      properties.setProperty("remote.storage.backup.interval.ms", "100");
      NodeConfig often = NodeConfig.from(properties);
      var store =
          ClusterStore.open(
              new DirectoryBucket(bucket),
              RemoteStorageConfig.of(often),
              ClusterMetadata.of(node.metadataClient()),
              clock);
      var step = RestoreClusterRequest.builder().action("offsets").dryRun(true).build();
      RequestProcessor restoring = storage(open, store);
      var offset = new AtomicLong();

      try (var upkeep = new StorageUpkeep(often.quorum().nodeId(), store, clock)) {
        upkeep.start(often, node.groups(), new ServerMetrics());

        Await.awaitTrue(
            () -> {
              // Commits again, in case the node's own first backup has overwritten this one.
              GroupCalls.commit(node, "billing", "orders", offset.incrementAndGet());
              var answer = (RestoreClusterResponse) sendOldForm(restoring, step);
              return answer.offsets().stream().anyMatch(saved -> saved.offset() > 0);
            });
        assertThat(sendOldForm(storage(closed, store), step).errorCode()).isEqualTo(REFUSED);
      } finally {
        store.objects().close();
      }
    }
  }

  @SuppressWarnings("NullAway") // a restore needs no replicas
  private static RequestProcessor storage(Next next, ClusterStore store) {
    return new StorageRequests(next, null, new Restore(store, Map.of()));
  }

  private static void createTieredTopic(Node node, String name) {
    var topic =
        CreateTopicsRequest.CreatableTopic.builder()
            .name(name)
            .numPartitions(1)
            .replicationFactor((short) 1)
            .configs(
                List.of(
                    new CreateTopicsRequest.CreatableTopicConfig("remote.storage.enable", "true")))
            .build();
    GroupCalls.send(node, CreateTopicsRequest.builder().topics(List.of(topic)).build());
  }

  private PrivateResponse sendOldForm(RequestProcessor processor, PrivateRequest request) {
    LegacyForm form = requireNonNull(LegacyForms.of(request));
    return form.unwrap(request, send(processor, form.wrap(request)));
  }

  private ResponseMessage send(RequestProcessor processor, RequestMessage request) {
    ApiKey api = request.apiKey();
    var context =
        new RequestContext(api, api.highestVersion(), false, 1, "test", "PLAINTEXT", peer);
    return requireNonNull(await(processor.process(context, request)).message());
  }
}
