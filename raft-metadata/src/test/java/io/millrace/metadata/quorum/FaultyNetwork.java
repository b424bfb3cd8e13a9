package io.millrace.metadata.quorum;

import com.google.protobuf.ByteString;
import io.millrace.metadata.quorum.proto.JoinAnswer;
import io.millrace.metadata.quorum.proto.JoinRequest;
import io.millrace.metadata.quorum.proto.RaftCall;
import io.millrace.metadata.quorum.proto.VoterStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Cuts, delays, resets and repeats the calls between voters, on their way to the real connections.
 * Thread-safe.
 */
final class FaultyNetwork {
  private static final int MAX_DELAY_MILLIS = 400;

  private final VoterDirectory real;
  private final Random random;
  private final List<BiPredicate<Integer, Integer>> cuts = new CopyOnWriteArrayList<>();
  private final List<Copy> copies = new CopyOnWriteArrayList<>();
  private final AtomicBoolean isolatesNextLeader = new AtomicBoolean();
  private final AtomicInteger snapshotChunks = new AtomicInteger();
  private volatile double faultRate;

  private record Copy(VoterAddress to, RaftCall call) {}

  FaultyNetwork(VoterDirectory real, long seed) {
    this.real = real;
    this.random = new Random(seed);
  }

  /** Loses all requests and replies whose sender and receiver match. */
  void cut(BiPredicate<Integer, Integer> fromTo) {
    cuts.add(fromTo);
  }

  void isolate(int node) {
    cut((from, to) -> from == node || to == node);
  }

  /** Isolates the next voter that sends entries, so that only its own log has them. */
  void isolateNextLeader() {
    isolatesNextLeader.set(true);
  }

  /** Sets the share of messages that are delayed, and that of calls whose connection is reset. */
  void faultRate(double rate) {
    faultRate = rate;
  }

  void endCuts() {
    isolatesNextLeader.set(false);
    cuts.clear();
  }

  int snapshotChunks() {
    return snapshotChunks.get();
  }

  /**
   * Delivers copies of earlier requests in a random order, and waits for the replies. TCP can
   * deliver a request long after its sender gave up and repeated it on a new connection.
   */
  void deliverOldRequests() {
    List<Copy> late = new ArrayList<>(copies);
    Collections.shuffle(late, random);
    for (Copy copy : late) {
      VoterDirectory.Link link = real.link(copy.to);
      link.call(copy.call, TestVoters.PATIENCE).exceptionally(refused -> ByteString.EMPTY).join();
      link.disconnect();
    }
  }

  /** The network as one voter sees it. */
  VoterDirectory of(int from) {
    return new VoterDirectory() {
      @Override
      public CompletableFuture<VoterStatus> probe(VoterAddress to) {
        return roundTrip(from, to.nodeId(), () -> real.probe(to));
      }

      @Override
      public CompletableFuture<JoinAnswer> join(VoterAddress to, JoinRequest request) {
        return roundTrip(from, to.nodeId(), () -> real.join(to, request));
      }

      @Override
      public Line keepLine(VoterAddress to, Runnable gone) {
        return real.keepLine(to, gone);
      }

      @Override
      public Link link(VoterAddress to) {
        return new FaultyLink(from, to);
      }
    };
  }

  private <T> CompletableFuture<T> roundTrip(
      int from, int to, Supplier<CompletableFuture<T>> call) {
    return travel(from, to)
        .thenCompose(arrived -> call.get())
        .thenCompose(reply -> travel(to, from).thenApply(arrived -> reply));
  }

  private CompletableFuture<Boolean> travel(int from, int to) {
    if (cuts.stream().anyMatch(cut -> cut.test(from, to))) {
      return delay().thenCompose(over -> CompletableFuture.failedFuture(new IOException("cut")));
    }
    return random.nextDouble() < faultRate ? delay() : CompletableFuture.completedFuture(true);
  }

  private CompletableFuture<Boolean> delay() {
    return new CompletableFuture<Boolean>()
        .completeOnTimeout(true, random.nextInt(MAX_DELAY_MILLIS), TimeUnit.MILLISECONDS);
  }

  private final class FaultyLink implements VoterDirectory.Link {
    private final int from;
    private final VoterAddress to;
    private final VoterDirectory.Link link;

    FaultyLink(int from, VoterAddress to) {
      this.from = from;
      this.to = to;
      this.link = real.link(to);
    }

    @Override
    public CompletableFuture<ByteString> call(RaftCall call, Duration timeout) {
      if (call.getKind() == RaftCall.Kind.ENTRIES && isolatesNextLeader.getAndSet(false)) {
        isolate(from);
      }
      if (call.getKind() == RaftCall.Kind.SNAPSHOT_CHUNK) {
        snapshotChunks.incrementAndGet();
      }
      if (random.nextDouble() < shareToCopy(call.getKind())) {
        copies.add(new Copy(to, call));
      }
      return roundTrip(from, to.nodeId(), () -> send(call, timeout));
    }

    /** Rare kinds are copied more often, so that each run repeats some of every kind. */
    private static double shareToCopy(RaftCall.Kind kind) {
      return switch (kind) {
        case ENTRIES, HEARTBEAT -> 0.02;
        case VOTE -> 0.1;
        default -> 1;
      };
    }

    private CompletableFuture<ByteString> send(RaftCall call, Duration timeout) {
      CompletableFuture<ByteString> reply = link.call(call, timeout);
      if (random.nextDouble() < faultRate) {
        link.disconnect();
      }
      return reply;
    }

    @Override
    public void disconnect() {
      link.disconnect();
    }
  }
}
