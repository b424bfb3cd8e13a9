package io.millrace.metadata.quorum;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.millrace.metadata.quorum.VoterDirectory.Link;
import io.millrace.metadata.quorum.proto.RaftCall;
import io.millrace.metadata.quorum.proto.RaftCall.Kind;
import io.millrace.metadata.quorum.proto.VoterIdentity;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/**
 * Sends the requests of Ratis to the controller ports of the other voters, where {@link
 * RaftReceiver} answers them. See docs/design/quorum.md.
 *
 * <p>Each voter gets two connections, so that heartbeats and votes never wait behind entries and
 * snapshots. If a request times out, both are opened again: after a network failure, TCP could take
 * minutes to resend.
 *
 * <p>Thread-safe. The methods of Ratis' interface block until the answer arrives.
 */
final class RaftTransport implements RaftServerRpc, ServerFactory {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** The other voter flushes these before it answers. */
  private static final Duration LOG_TIMEOUT = Duration.ofSeconds(30);

  private static final String PARAMETER = RaftTransport.class.getName();

  private final VoterAddress self;
  private final Set<RaftPeerId> known;
  private final VoterDirectory directory;
  private final FirstElection firstElection;
  private final Map<RaftPeerId, Links> peers = new ConcurrentHashMap<>();
  private final RaftMetrics.Counters counters = new RaftMetrics.Counters();
  private volatile boolean silent;

  /**
   * @param known the voters whose current addresses are known at the start
   */
  RaftTransport(
      VoterAddress self,
      List<VoterIdentity> known,
      VoterDirectory directory,
      FirstElection firstElection) {
    this.known = known.stream().map(Voters::peerId).collect(Collectors.toUnmodifiableSet());
    this.self = self;
    this.directory = directory;
    this.firstElection = firstElection;
  }

  /** Makes a Ratis server with these settings use this transport. */
  void install(RaftProperties properties, Parameters parameters) {
    RaftConfigKeys.Rpc.setType(properties, getRpcType());
    parameters.put(PARAMETER, this, RaftTransport.class);
  }

  RaftMetrics.Counters counters() {
    return counters;
  }

  /** While this is set, all requests fail without being sent. */
  void setSilent(boolean now) {
    silent = now;
  }

  boolean isSilent() {
    return silent;
  }

  /** Ratis creates this class from its name. */
  static final class Type implements RpcType {
    @Override
    public String name() {
      return Type.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
      return Objects.requireNonNull(parameters.get(PARAMETER, RaftTransport.class));
    }
  }

  @Override
  public RpcType getRpcType() {
    return new Type();
  }

  @Override
  public RaftServerRpc newRaftServerRpc(RaftServer server) {
    return this;
  }

  @Override
  public LogAppender newLogAppender(
      RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
    return new FollowerFeed(division, leader, follower, this);
  }

  /**
   * Keeps the address of a voter that was known at the start, because the log may have an older
   * one. For the others, the latest address wins, because an earlier attempt to add them may have
   * used a wrong one.
   */
  @Override
  public synchronized void addRaftPeers(Collection<RaftPeer> added) {
    for (RaftPeer peer : added) {
      VoterAddress address = Voters.address(Voters.identity(peer));
      Links former = peers.get(peer.getId());
      if (former != null && (known.contains(peer.getId()) || former.address().equals(address))) {
        continue;
      }
      peers.put(
          peer.getId(),
          new Links(
              address, directory.link(address), directory.link(address), new AtomicInteger()));
      if (former != null) {
        former.disconnect();
      }
    }
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    return firstElection.ask(request, known, () -> askForVote(request));
  }

  private RequestVoteReplyProto askForVote(RequestVoteRequestProto request) throws IOException {
    return RequestVoteReplyProto.parseFrom(
        await(send(Kind.VOTE, request.getServerRequest(), request, Links::heartbeats)));
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return StartLeaderElectionReplyProto.parseFrom(
        await(send(Kind.START_ELECTION, request.getServerRequest(), request, Links::heartbeats)));
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return AppendEntriesReplyProto.parseFrom(await(send(request)));
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return InstallSnapshotReplyProto.parseFrom(await(send(request)));
  }

  /** Does not block. The result is the encoded reply. */
  CompletableFuture<byte[]> send(AppendEntriesRequestProto request) {
    if (request.getEntriesCount() > 0) {
      return send(Kind.ENTRIES, request.getServerRequest(), request, Links::log);
    }
    if (!request.hasPreviousLog()) {
      // Ratis would let the follower commit its first entry without comparing it.
      MessageLite heartbeat = request.toBuilder().setLeaderCommit(-1).build();
      return send(Kind.HEARTBEAT, request.getServerRequest(), heartbeat, Links::heartbeats);
    }
    // No entries are in flight. Alternate, so that a firewall drops neither connection as idle.
    return send(Kind.HEARTBEAT, request.getServerRequest(), request, Links::inTurn);
  }

  /** Does not block. The result is the encoded reply. */
  CompletableFuture<byte[]> send(InstallSnapshotRequestProto request) {
    return send(Kind.SNAPSHOT_CHUNK, request.getServerRequest(), request, Links::log);
  }

  private CompletableFuture<byte[]> send(
      Kind kind, RaftRpcRequestProto header, MessageLite request, Function<Links, Link> choice) {
    if (silent) {
      return CompletableFuture.failedFuture(new IOException("this voter has resigned"));
    }
    RaftPeerId to = RaftPeerId.valueOf(header.getReplyId());
    Links links = peers.get(to);
    if (links == null) {
      return CompletableFuture.failedFuture(new IOException("voter " + to + " is unknown"));
    }
    RaftCall call =
        RaftCall.newBuilder()
            .setKind(kind)
            .setRequest(UnsafeByteOperations.unsafeWrap(request.toByteArray()))
            .build();
    counters.requests.increment();
    counters.requestBytes.add(call.getRequest().size());
    return choice
        .apply(links)
        .call(call, RaftReceiver.writesTheLog(kind) ? LOG_TIMEOUT : TIMEOUT)
        .whenComplete(
            (answered, failure) -> {
              if (failure == null) {
                counters.responses.increment();
                counters.responseBytes.add(answered.size());
              } else if (failure.getCause() instanceof TimeoutException) {
                links.disconnect();
              }
            })
        .thenApply(ByteString::toByteArray);
  }

  private static byte[] await(CompletableFuture<byte[]> reply) throws IOException {
    try {
      return reply.get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return InetSocketAddress.createUnresolved(self.host(), self.port());
  }

  /** The controller port is open already. */
  @Override
  public void start() {}

  /** A link connects again by itself. */
  @Override
  public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {}

  @Override
  public void close() {
    peers.values().forEach(Links::disconnect);
    peers.clear();
  }

  private record Links(VoterAddress address, Link heartbeats, Link log, AtomicInteger turns) {
    Link inTurn() {
      return turns.getAndIncrement() % 2 == 0 ? heartbeats : log;
    }

    void disconnect() {
      heartbeats.disconnect();
      log.disconnect();
    }
  }
}
