package io.millrace.metadata.quorum;

import io.millrace.metadata.kv.AppliedLog;
import io.millrace.metadata.kv.QuorumStatus;
import io.millrace.metadata.quorum.proto.VoterIdentity;
import io.millrace.metadata.quorum.workaround.CacheEviction;
import io.millrace.metadata.quorum.workaround.IdleLogWorker;
import io.millrace.metadata.quorum.workaround.RatisGlobals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running Ratis server with our group. Starting and closing block. All other methods are
 * asynchronous and may be called from any thread.
 */
final class RaftNode implements LeaderWatch.Raft, HandOver.Raft {

  /** The same for all clusters, because the voters distinguish quorums. */
  static final RaftGroupId GROUP =
      RaftGroupId.valueOf(
          UUID.nameUUIDFromBytes("millrace-metadata".getBytes(StandardCharsets.UTF_8)));

  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
  private static final int FAILURE_POLLS = 1_000;
  private static final long FAILURE_POLL_NANOS = 10_000_000;
  private static final long ADMIN_TIMEOUT_MILLIS = 3_000;

  static {
    RatisGlobals.restrain();
  }

  private final int nodeId;
  private final RaftServer server;
  private final RaftTransport transport;
  private final MetadataStateMachine machine;
  private final NewVoter newVoter;
  private final RaftReceiver receiver;
  private final ClientId adminClient = ClientId.randomId();
  private final AtomicLong adminCalls = new AtomicLong();

  /**
   * The voters whose addresses in the log are wrong, with their logged and their current addresses.
   */
  private final Map<VoterIdentity, VoterIdentity> moved;

  private RaftNode(
      int nodeId,
      RaftServer server,
      RaftTransport transport,
      MetadataStateMachine machine,
      NewVoter newVoter,
      Map<VoterIdentity, VoterIdentity> moved) {
    this.nodeId = nodeId;
    this.server = server;
    this.transport = transport;
    this.machine = machine;
    this.newVoter = newVoter;
    this.receiver =
        new RaftReceiver(nodeId, server, machine, newVoter, transport.counters().receivedEntries);
    this.moved = moved;
  }

  /** Where Ratis keeps our group. */
  static Path groupDirectory(Path raftDirectory) {
    return raftDirectory.resolve(GROUP.getUuid().toString());
  }

  /**
   * Starts Ratis.
   *
   * @param names closed with the node
   * @param members the known voters; empty for a node that waits to be added
   * @param moved those of the members whose addresses in the log are wrong
   */
  static RaftNode start(
      QuorumConfig config,
      VoterDirectory directory,
      FirstElection firstElection,
      RaftDirectory names,
      VoterIdentity self,
      List<VoterIdentity> members,
      List<VoterIdentity> moved,
      AppliedLog applied,
      ExecutorService snapshotWriter,
      Runnable onSnapshotWritten,
      MetadataStateMachine.Events events)
      throws IOException {
    SimpleStateMachineStorage storage = new SnapshotStorage();
    SnapshotFiles snapshots = new SnapshotFiles(storage, snapshotWriter, onSnapshotWritten);
    MetadataStateMachine machine =
        new MetadataStateMachine(applied, storage, names, snapshots, events);
    NewVoter newVoter = new NewVoter();
    RaftProperties properties =
        RaftSettings.of(
            config, VoterStorage.raftDirectory(config), config.directory().resolve("removed"));
    Parameters parameters = new Parameters();
    RaftTransport transport =
        new RaftTransport(Voters.address(self), members, directory, firstElection);
    transport.install(properties, parameters);
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(Voters.peerId(self))
            // Ratis uses the first address that it learns of a peer. The log comes later.
            .setGroup(RaftGroup.valueOf(GROUP, Voters.peers(members)))
            // Recovers existing data or formats the directory. The default requires an empty
            // directory.
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setProperties(properties)
            .setParameters(parameters)
            .setStateMachine(machine)
            .build();
    try {
      server.start();
      if (members.isEmpty()) {
        newVoter.awaitAddition(server.getDivision(GROUP));
      }
      return new RaftNode(
          config.nodeId(), server, transport, machine, newVoter, differences(server, moved));
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
  }

  private static Map<VoterIdentity, VoterIdentity> differences(
      RaftServer server, List<VoterIdentity> moved) throws IOException {
    Map<VoterIdentity, VoterIdentity> differences = new HashMap<>();
    for (RaftPeer peer : server.getDivision(GROUP).getRaftConf().getAllPeers()) {
      VoterIdentity logged = Voters.identity(peer);
      moved.stream()
          .filter(now -> Voters.same(now, logged) && !now.equals(logged))
          .forEach(now -> differences.put(logged, now));
    }
    return Map.copyOf(differences);
  }

  private VoterIdentity current(VoterIdentity logged) {
    return moved.getOrDefault(logged, logged);
  }

  NewVoter newVoter() {
    return newVoter;
  }

  RaftServer server() {
    return server;
  }

  RaftReceiver receiver() {
    return receiver;
  }

  /** A silent voter neither sends nor answers requests; see {@link StallWatch}. */
  void setSilent(boolean silent) {
    transport.setSilent(silent);
  }

  boolean isSilent() {
    return transport.isSilent();
  }

  /** Whether all entries of the log are on disk. */
  boolean isFlushed() {
    RaftServer.Division division = division();
    return division != null
        && division.getRaftLog().getFlushIndex() >= division.getRaftLog().getNextIndex() - 1;
  }

  long appliedIndex() {
    return machine.position().getIndex();
  }

  @Override
  public long term() {
    RaftServer.Division division = division();
    return division == null ? 0 : division.getInfo().getCurrentTerm();
  }

  /**
   * Whether Ratis is still running. It closes itself if its disk fails, after a pause of a minute,
   * or if it is removed from the quorum.
   */
  boolean isAlive() {
    RaftServer.Division division = division();
    return division != null
        && division.getInfo().isAlive()
        && !server.getLifeCycleState().isClosingOrClosed();
  }

  @Override
  public int leaderId() {
    RaftServer.Division division = division();
    RaftPeerId leader = division == null ? null : division.getInfo().getLeaderId();
    if (division == null || leader == null) {
      return QuorumStatus.NO_LEADER;
    }
    // A former leader still reports itself for a moment.
    boolean deposed = leader.equals(server.getId()) && !division.getInfo().isLeader();
    return deposed ? QuorumStatus.NO_LEADER : nodeOf(leader);
  }

  /** The voters, with the addresses where they are reached; empty if there are none. */
  List<VoterIdentity> members() {
    return loggedMembers().stream().map(this::current).toList();
  }

  /** Whether the log has the addresses where the voters are reached, and they are committed. */
  boolean addressesSettled() {
    RaftServer.Division division = division();
    return division != null
        && leaderId() != QuorumStatus.NO_LEADER
        && division.getRaftConf().getLogEntryIndex()
            <= division.getRaftLog().getLastCommittedIndex()
        && loggedMembers().equals(members());
  }

  /** The voters in the latest configuration in the log; empty if there is none. */
  List<VoterIdentity> loggedMembers() {
    RaftServer.Division division = division();
    return division == null ? List.of() : Voters.identities(division.getRaftConf().getAllPeers());
  }

  /** Whether this node leads, and no change of the members is in progress. */
  boolean leadsCommittedMembers() {
    RaftServer.Division division = division();
    return division != null
        && division.getInfo().isLeaderReady()
        && division.getRaftConf().getPreviousPeers().isEmpty()
        && division.getRaftConf().getLogEntryIndex()
            <= division.getRaftLog().getLastCommittedIndex();
  }

  @Override
  public @Nullable VoterAddress address(int leader) {
    return Voters.addresses(members()).stream()
        .filter(member -> member.nodeId() == leader)
        .findFirst()
        .orElse(null);
  }

  @Override
  public int membersBefore(int goneLeader) {
    return (int)
        members().stream()
            .mapToInt(VoterIdentity::getNodeId)
            .filter(id -> id != goneLeader && id < nodeId)
            .count();
  }

  RaftMetrics.Counters counters() {
    return transport.counters();
  }

  RaftMetrics metrics() {
    RaftServer.Division division = division();
    if (division == null) {
      return RaftMetrics.unattached();
    }
    int leader = leaderId();
    long committed = division.getRaftLog().getLastCommittedIndex();
    return new RaftMetrics(
        stateOf(division, leader),
        leader,
        division.getRaftStorage().getMetadataFile() instanceof VoteFile vote ? vote.votedFor() : -1,
        division.getInfo().getCurrentTerm(),
        committed < 0 ? -1 : committed + 1,
        division.getRaftLog().getFlushIndex() + 1,
        counters());
  }

  private String stateOf(RaftServer.Division division, int leader) {
    if (isSilent()) {
      return "resigned";
    }
    if (leader != QuorumStatus.NO_LEADER) {
      return leader == nodeId ? "leader" : "follower";
    }
    return division.getInfo().isCandidate() ? "candidate" : "unattached";
  }

  QuorumStatus status(boolean leaderReady, long revision) {
    RaftServer.Division division = division();
    if (division == null) {
      return new QuorumStatus(
          nodeId, QuorumStatus.NO_LEADER, false, 0, -1, appliedIndex(), revision, List.of());
    }
    long commit = division.getRaftLog().getLastCommittedIndex();
    long end = division.getRaftLog().getNextIndex() - 1;
    RoleInfoProto role = division.getInfo().getRoleInfoProto();
    long[] matches = division.getInfo().getFollowerMatchIndices();
    List<QuorumStatus.Voter> voters = new ArrayList<>();
    for (RaftPeer peer : division.getRaftConf().getAllPeers()) {
      voters.add(voter(peer, end, role, matches));
    }
    voters.sort(Comparator.comparingInt(QuorumStatus.Voter::nodeId));
    return new QuorumStatus(
        nodeId,
        leaderId(),
        leaderReady,
        division.getInfo().getCurrentTerm(),
        commit,
        appliedIndex(),
        revision,
        voters);
  }

  private QuorumStatus.Voter voter(
      RaftPeer peer, long end, RoleInfoProto role, long @Nullable [] matches) {
    VoterIdentity identity = current(Voters.identity(peer));
    long match = QuorumStatus.UNKNOWN;
    long sinceContact = QuorumStatus.UNKNOWN;
    if (role.hasLeaderInfo()) {
      if (peer.getId().equals(server.getId())) {
        match = end;
        sinceContact = 0;
      }
      List<ServerRpcProto> followers = role.getLeaderInfo().getFollowerInfoList();
      for (int i = 0; i < followers.size(); i++) {
        if (RaftPeerId.valueOf(followers.get(i).getId().getId()).equals(peer.getId())) {
          sinceContact = followers.get(i).getLastRpcElapsedTimeMs();
          match = matches != null && i < matches.length ? matches[i] : QuorumStatus.UNKNOWN;
        }
      }
    }
    return new QuorumStatus.Voter(
        identity.getNodeId(),
        identity.getIncarnation(),
        identity.getHost(),
        identity.getPort(),
        match,
        match == QuorumStatus.UNKNOWN ? QuorumStatus.UNKNOWN : Math.max(0, end - match),
        sinceContact);
  }

  /** Replaces the voters, unless they have changed since. */
  CompletableFuture<RaftClientReply> replaceMembers(
      List<VoterIdentity> current, List<VoterIdentity> next) {
    SetConfigurationRequest.Arguments arguments =
        SetConfigurationRequest.Arguments.newBuilder()
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .setServersInCurrentConf(Voters.peers(current))
            .setServersInNewConf(Voters.peers(next))
            .build();
    return change(arguments);
  }

  private CompletableFuture<RaftClientReply> change(SetConfigurationRequest.Arguments arguments) {
    return asking(
        () ->
            server.setConfigurationAsync(
                new SetConfigurationRequest(
                    adminClient, server.getId(), GROUP, adminCalls.incrementAndGet(), arguments)));
  }

  /**
   * Writes the current addresses of the voters to the log. Ratis ignores a change of addresses
   * alone, so the priority changes too: that of all voters, which has no effect. The next change of
   * the voters resets it.
   */
  CompletableFuture<RaftClientReply> writeAddresses() {
    List<VoterIdentity> members = members();
    int priority = 1 - priorityOfThisNode();
    SetConfigurationRequest.Arguments arguments =
        SetConfigurationRequest.Arguments.newBuilder()
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .setServersInCurrentConf(Voters.peers(members))
            .setServersInNewConf(
                Voters.peers(members).stream()
                    .map(peer -> RaftPeer.newBuilder(peer).setPriority(priority).build())
                    .toList())
            .build();
    return change(arguments);
  }

  private int priorityOfThisNode() {
    RaftServer.Division division = division();
    RaftPeer self = division == null ? null : division.getRaftConf().getPeer(server.getId());
    return self == null ? 0 : self.getPriority();
  }

  /** Takes a snapshot, or reports a finished one to Ratis. */
  CompletableFuture<RaftClientReply> takeSnapshot() {
    return asking(
        () ->
            server.snapshotManagementAsync(
                SnapshotManagementRequest.newCreate(
                    adminClient,
                    server.getId(),
                    GROUP,
                    adminCalls.incrementAndGet(),
                    ADMIN_TIMEOUT_MILLIS)));
  }

  @Override
  public List<QuorumStatus.Voter> voters() {
    return status(true, 0).voters();
  }

  @Override
  public CompletableFuture<?> transfer(int successor, long timeoutMillis) {
    RaftPeerId peer =
        members().stream()
            .filter(member -> member.getNodeId() == successor)
            .findFirst()
            .map(Voters::peerId)
            .orElse(null);
    if (peer == null) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException("node " + successor + " is not a voter"));
    }
    return asking(
        () ->
            server.transferLeadershipAsync(
                new TransferLeadershipRequest(
                    adminClient,
                    server.getId(),
                    GROUP,
                    adminCalls.incrementAndGet(),
                    peer,
                    timeoutMillis)));
  }

  /**
   * Starts an election to replace a dead leader, as if the leader had requested it. Blocks while
   * the new term is written.
   *
   * @return false if this voter follows another leader, or has no entry of its log yet
   */
  @Override
  public boolean stand(int goneLeader) {
    RaftServer.Division division = division();
    RaftPeerId leader = division == null ? null : division.getInfo().getLeaderId();
    if (division == null || leader == null || nodeOf(leader) != goneLeader) {
      return false;
    }
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(leader.toByteString())
                    .setReplyId(server.getId().toByteString())
                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP)))
            .setLeaderLastEntry(TermIndex.valueOf(division.getInfo().getCurrentTerm(), 0).toProto())
            .build();
    try {
      return server.startLeaderElection(request).getServerReply().getSuccess();
    } catch (IOException | RuntimeException e) {
      LOG.info("No election was started, cause={}", e.toString());
      return false;
    }
  }

  /** Returns when the log is closed. */
  void close() {
    RaftServer.Division division = division();
    if (division != null) {
      awaitOwnCloseAfterFailure(division);
      CacheEviction.stop(division.getRaftLog());
      new IdleLogWorker(division.getRaftLog()).wakeDuring(division::close);
    }
    try {
      server.close();
    } catch (IOException | RuntimeException e) {
      LOG.debug("Ratis did not close cleanly", e);
    }
    receiver.close();
  }

  /**
   * If a close begins just before the applier thread throws, Ratis 3.3.0 retries that command
   * forever, and the close never ends.
   */
  private void awaitOwnCloseAfterFailure(RaftServer.Division division) {
    for (int i = 0; i < FAILURE_POLLS && machine.hasFailed() && division.getInfo().isAlive(); i++) {
      LockSupport.parkNanos(FAILURE_POLL_NANOS);
    }
  }

  private RaftServer.@Nullable Division division() {
    try {
      return server.getDivision(GROUP);
    } catch (IOException e) {
      return null;
    }
  }

  static int nodeOf(RaftPeerId id) {
    String name = id.toString();
    return Integer.parseInt(name.substring(0, name.indexOf('-')));
  }

  private static CompletableFuture<RaftClientReply> asking(Call call) {
    CompletableFuture<RaftClientReply> reply;
    try {
      reply = call.run();
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
    return reply.thenCompose(
        answer ->
            answer.isSuccess()
                ? CompletableFuture.completedFuture(answer)
                : CompletableFuture.failedFuture(
                    answer.getException() != null
                        ? answer.getException()
                        : new IOException("refused: " + answer)));
  }

  private interface Call {
    CompletableFuture<RaftClientReply> run() throws IOException;
  }

  boolean snapshotsFail() {
    return machine.snapshotsFail();
  }
}
