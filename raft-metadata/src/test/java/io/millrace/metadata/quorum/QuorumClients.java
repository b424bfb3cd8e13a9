package io.millrace.metadata.quorum;

import io.millrace.metadata.kv.NotLeaderException;
import io.millrace.metadata.kv.proto.KvResult;
import io.millrace.metadata.quorum.QuorumHistory.Call;
import io.millrace.metadata.quorum.QuorumHistory.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Keeps proposing to every voter that believes it leads, a few proposals at a time. */
final class QuorumClients implements AutoCloseable {
  private static final long INTERVAL_MILLIS = 25;

  /** Ratis checks that a leader still has a majority only when no proposals arrive. */
  private static final int MAX_IN_FLIGHT = 3;

  private final QuorumHistory history;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong logicalTime = new AtomicLong();
  private final Map<RatisQuorum, Semaphore> inFlight = new HashMap<>(); // timer thread only

  QuorumClients(TestVoters voters, QuorumHistory history) {
    this.history = history;
    timer.scheduleWithFixedDelay(
        () -> voters.running().stream().filter(RatisQuorum::isLeader).forEach(this::propose),
        0,
        INTERVAL_MILLIS,
        TimeUnit.MILLISECONDS);
  }

  private void propose(RatisQuorum leader) {
    Semaphore places = inFlight.computeIfAbsent(leader, unused -> new Semaphore(MAX_IN_FLIGHT));
    if (!places.tryAcquire()) {
      return;
    }
    long base = leader.view().revision();
    long start = logicalTime.incrementAndGet();
    String key = "/" + start;
    leader
        .propose(TestVoters.putCommand(key, "", leader.status().term(), base))
        .whenComplete(
            (result, failure) -> {
              long end = logicalTime.incrementAndGet();
              long revision = result == null ? 0 : result.getRevision();
              history.add(new Call(key, base, start, end, outcome(result, failure), revision));
              places.release();
            });
  }

  private static Outcome outcome(@Nullable KvResult result, @Nullable Throwable failure) {
    if (result == null) {
      return failure instanceof NotLeaderException ? Outcome.REFUSED : Outcome.UNKNOWN;
    }
    return switch (result.getStatus()) {
      case OK -> Outcome.APPLIED;
      case CONFLICT -> Outcome.CONFLICT;
      default -> Outcome.REFUSED;
    };
  }

  @Override
  public void close() {
    timer.shutdown();
    TestVoters.await("the last proposal", timer::isTerminated);
  }
}
