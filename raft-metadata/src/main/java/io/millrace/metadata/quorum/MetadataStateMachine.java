package io.millrace.metadata.quorum;

import com.google.protobuf.InvalidProtocolBufferException;
import io.millrace.metadata.kv.AppliedLog;
import io.millrace.metadata.kv.FormatZero;
import io.millrace.metadata.kv.UnknownFormatException;
import io.millrace.metadata.kv.proto.KvCommand;
import io.millrace.metadata.kv.proto.KvResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects Ratis with the store: applies entries, returns results, and reports leadership and
 * snapshots.
 *
 * <p>Ratis calls {@code applyTransaction}, {@code takeSnapshot} and {@code notifyLeaderReady} on
 * its one applier thread, and the other notifications on its own threads, partly with a lock. Those
 * only set a flag or pass on the event.
 *
 * <p>An exception from {@code applyTransaction} closes the server on this node. This is right only
 * for a command of another format, which other versions of Millrace can read. Invalid bytes are
 * ignored, as on all other nodes.
 */
final class MetadataStateMachine extends BaseStateMachine {

  private static final Logger LOG = LoggerFactory.getLogger(MetadataStateMachine.class);

  private final AppliedLog applied;
  private final SnapshotFiles snapshots;
  private final SimpleStateMachineStorage storage;
  private final RaftDirectory names;
  private final Events events;
  // Written by the applier thread: the term of the configuration applied last.
  private volatile long lastConfigurationTerm;
  // Applier thread: whether the command applied last had format 0.
  private boolean inFormatZero;
  private volatile boolean metUnknownFormat;
  private volatile @Nullable IOException failedVote;

  MetadataStateMachine(
      AppliedLog applied,
      SimpleStateMachineStorage storage,
      RaftDirectory names,
      SnapshotFiles snapshots,
      Events events) {
    this.applied = applied;
    this.storage = storage;
    this.names = names;
    this.snapshots = snapshots;
    this.events = events;
  }

  @Override
  public void initialize(RaftServer raftServer, RaftGroupId raftGroupId, RaftStorage raftStorage)
      throws IOException {
    super.initialize(raftServer, raftGroupId, raftStorage);
    VoteFile.install(raftStorage, this::voteFailed);
    names.forceAll();
    // The life cycle must go through all its states. Otherwise Ratis rejects later snapshots.
    getLifeCycle()
        .startAndTransition(
            () -> {
              storage.init(raftStorage);
              load();
            },
            IOException.class);
  }

  /** A snapshot from the leader is complete and will replace ours after this call. */
  @Override
  public void pause() {
    try {
      names.forceSnapshot();
    } catch (IOException e) {
      events.onFatal("a metadata snapshot from the leader cannot be written", e);
      throw new UncheckedIOException(e);
    }
    snapshots.abandon();
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public void reinitialize() throws IOException {
    names.forceAll(); // the snapshot is in place; what it holds counts as applied from here on
    storage.loadLatestSnapshot();
    getLifeCycle().startAndTransition(this::load, IOException.class);
  }

  private void load() throws IOException {
    SnapshotFiles.Loaded loaded = snapshots.load();
    if (loaded != null) {
      applied.restore(loaded.snapshot());
      setLastAppliedTermIndex(loaded.position());
      LOG.info(
          "Loaded a metadata snapshot, index={} revision={}",
          loaded.position().getIndex(),
          applied.view().revision());
    }
  }

  /**
   * The log's thread is about to flush entries, and acknowledges them once the result is complete.
   */
  @Override
  public CompletableFuture<Void> flush(long index) {
    try {
      names.forceNewSegment();
      return CompletableFuture.completedFuture(null);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e); // Ratis calls notifyLogFailed
    }
  }

  /** Flushes the last vote of this voter. */
  void forceVote() throws IOException {
    try {
      names.forceNames();
    } catch (IOException e) {
      voteFailed(e);
      throw e;
    }
  }

  private void voteFailed(IOException cause) {
    failedVote = cause;
    events.onFatal("a vote for a leader of the metadata quorum cannot be written", cause);
  }

  /** Fails if the term in memory may not be on disk. The voter must promise nothing then. */
  void requireStoredTerm() throws IOException {
    if (failedVote != null) {
      throw new IOException("this voter could not store its term", failedVote);
    }
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
    events.onEntered(request);
    return super.startTransaction(request);
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    Message answer = Message.EMPTY;
    byte[] data = entry.getStateMachineLogEntry().getLogData().toByteArray();
    inFormatZero = FormatZero.apply(entry.getTerm(), data, applied);
    KvCommand command = inFormatZero ? null : commandOf(entry, data);
    if (command != null) {
      KvResult result = apply(entry, command);
      if (transaction.getServerRole() == RaftPeerRole.LEADER) {
        answer = Message.valueOf(UnsafeByteOperations.unsafeWrap(result.toByteArray()));
      }
    }
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    return CompletableFuture.completedFuture(answer);
  }

  private KvResult apply(LogEntryProto entry, KvCommand command) {
    try {
      return applied.apply(entry.getTerm(), command);
    } catch (UnknownFormatException e) {
      metUnknownFormat = true;
      events.onFatal(e.getMessage() + " index=" + entry.getIndex(), null);
      throw e;
    }
  }

  static @Nullable KvCommand commandOf(LogEntryProto entry, byte[] data) {
    try {
      return KvCommand.parseFrom(data);
    } catch (InvalidProtocolBufferException e) {
      LOG.error(
          "Ignoring an entry of the metadata log that is not a command, index={}",
          entry.getIndex(),
          e);
      return null;
    }
  }

  @Override
  public long takeSnapshot() {
    if (inFormatZero) {
      // The release that wrote this log can still use it, but could not read our snapshot.
      return RaftLog.INVALID_LOG_INDEX;
    }
    return snapshots.freezeOrReport(getLastAppliedTermIndex(), applied.snapshot());
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return storage;
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    lastConfigurationTerm = term;
    try {
      RaftMetaFiles.ensureConfiguration(
          names.configurationFile(),
          LogEntryProto.newBuilder()
              .setTerm(term)
              .setIndex(index)
              .setConfigurationEntry(configuration)
              .build());
    } catch (IOException e) {
      events.onFatal("the voters of the metadata quorum cannot be written", e);
    }
    events.onMembersChanged();
  }

  /**
   * Follows the configuration entry that a new leader writes first, hence its term is the leader's.
   */
  @Override
  public void notifyLeaderReady() {
    events.onLeaderReady(lastConfigurationTerm);
  }

  /**
   * Called by the election thread, before the leader is ready. If this voter was elected, Ratis
   * sends its first message as the leader after this call.
   */
  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, @Nullable RaftPeerId leader) {
    if (member.getPeerId().equals(leader)) {
      try {
        forceVote();
      } catch (IOException e) {
        throw new UncheckedIOException(e); // ends the election
      }
    }
    events.onLeaderChanged();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    events.onNotLeader(currentTerm());
  }

  /** The current term. This node does not lead in it or in any earlier one. */
  private long currentTerm() {
    try {
      return getServer().join().getDivision(getGroupId()).getInfo().getCurrentTerm();
    } catch (IOException e) {
      return lastConfigurationTerm;
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    events.onFatal("the metadata log cannot be written", cause);
  }

  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
    events.onClosed();
  }

  @Override
  public void close() throws IOException {
    snapshots.close();
    names.close();
    super.close();
  }

  /** Position of an applied entry. */
  TermIndex position() {
    return getLastAppliedTermIndex();
  }

  /** Receives the events of Ratis. The methods must not block. */
  interface Events {
    /** This node accepted a request as the leader and will append it. */
    void onEntered(RaftClientRequest request);

    void onLeaderReady(long term);

    void onNotLeader(long term);

    void onLeaderChanged();

    void onMembersChanged();

    void onClosed();

    void onFatal(String what, @Nullable Throwable cause);
  }

  /** Whether applying a command has thrown, or is about to, so that Ratis closes itself. */
  boolean hasFailed() {
    return metUnknownFormat;
  }

  boolean snapshotsFail() {
    return snapshots.isFailing();
  }
}
