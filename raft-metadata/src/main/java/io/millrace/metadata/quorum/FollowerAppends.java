package io.millrace.metadata.quorum;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.IOUtils;

/**
 * Gives the leader's entries to Ratis so that the voters in its memory stay those of its log.
 * Otherwise this node could be elected by voters that were removed. Ratis 3.3.0 forgets a change of
 * the voters in two cases:
 *
 * <ul>
 *   <li>The change arrives in a request that also truncates the log.
 *   <li>A request repeats entries from before the change.
 * </ul>
 *
 * <p>One thread for entries, and one for heartbeats.
 */
final class FollowerAppends {
  private final RaftServer server;

  /** Keeps the commit index still between two steps, because Ratis refuses committed entries. */
  private final ReentrantLock commitLock = new ReentrantLock();

  private final Set<CompletableFuture<?>> awaited = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  FollowerAppends(RaftServer server) {
    this.server = server;
  }

  AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws IOException {
    List<LogEntryProto> entries = request.getEntriesList();
    if (entries.isEmpty()) {
      return heartbeat(request);
    }
    RaftLog log = server.getDivision(RaftNode.GROUP).getRaftLog();
    for (int i = 0; i < entries.size(); i++) {
      TermIndex own = log.getTermIndex(entries.get(i).getIndex());
      if (own == null) {
        return appendAndWait(request);
      }
      if (own.getTerm() != entries.get(i).getTerm()) {
        return truncateThenAppend(request, entries.subList(0, i + 1));
      }
    }
    TermIndex last = TermIndex.valueOf(entries.get(entries.size() - 1));
    if (last.equals(log.getLastEntryTermIndex())) {
      return appendAndWait(request);
    }
    // The log has them all, and more. A heartbeat that names the last one succeeds too. Its reply
    // has another next and match index, but FollowerFeed takes those from its request.
    return appendAndWait(request.toBuilder().clearEntries().setPreviousLog(last.toProto()).build());
  }

  private AppendEntriesReplyProto truncateThenAppend(
      AppendEntriesRequestProto request, List<LogEntryProto> upToConflict) throws IOException {
    commitLock.lock();
    try {
      AppendEntriesReplyProto truncated =
          appendAndWait(withoutCommit(request).clearEntries().addAllEntries(upToConflict).build());
      return truncated.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
          ? appendAndWait(request)
          : truncated;
    } finally {
      commitLock.unlock();
    }
  }

  /** Never waits for the disk. */
  private AppendEntriesReplyProto heartbeat(AppendEntriesRequestProto request) throws IOException {
    if (!commitLock.tryLock()) {
      return appendAndWait(withoutCommit(request).build());
    }
    try {
      return appendAndWait(request);
    } finally {
      commitLock.unlock();
    }
  }

  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  private AppendEntriesReplyProto appendAndWait(AppendEntriesRequestProto request)
      throws IOException {
    CompletableFuture<AppendEntriesReplyProto> reply = server.appendEntriesAsync(request).copy();
    awaited.add(reply);
    try {
      if (closed) {
        reply.cancel(false);
      }
      return IOUtils.getFromFuture(reply, () -> "the Raft log");
    } catch (CancellationException e) {
      throw new IOException("voter " + server.getId() + " has stopped", e);
    } finally {
      awaited.remove(reply);
    }
  }

  /** Fails the waiting appends, because Ratis never answers those still queued when it closes. */
  void close() {
    closed = true;
    awaited.forEach(reply -> reply.cancel(false));
  }

  private static AppendEntriesRequestProto.Builder withoutCommit(
      AppendEntriesRequestProto request) {
    return request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
  }
}
