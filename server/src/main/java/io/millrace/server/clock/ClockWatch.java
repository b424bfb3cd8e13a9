package io.millrace.server.clock;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.concurrent.EventLoop;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.server.peer.BrokerDialer;
import io.millrace.server.peer.PeerClocks;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a broker's clock every second, compares it with other brokers, and logs each hold. */
@ConfinedTo("the clock loop")
public final class ClockWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long STORE_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final int TICKS_PER_ROUND = 10;

  /** How long the first check waits for any other broker. */
  private static final int PATIENCE_TICKS = 30;

  private static final int MAX_PEERS = 6;

  private final CheckedClock clock;
  private final BrokerDialer brokers;
  private final PeerClocks peers;
  private final ClockFile file;
  private final LongSupplier holdMs;
  private final EventLoop loop;
  private final Set<Integer> asking = new HashSet<>();
  private long ticks;
  private boolean answered;
  private @Nullable Long storedNanos;
  private @Nullable String reported;
  private volatile boolean stopped;

  /**
   * @param loop may wait for the disk
   */
  public ClockWatch(
      CheckedClock clock,
      BrokerDialer brokers,
      List<Path> directories,
      LongSupplier holdMs,
      EventLoop loop) {
    this.clock = clock;
    this.brokers = brokers;
    this.peers = new PeerClocks(brokers);
    this.file = new ClockFile(directories);
    this.holdMs = holdMs;
    this.loop = loop;
  }

  /** Reads the time of the last run. On the start thread. */
  public void recall() {
    file.read().ifPresent(clock::recall);
  }

  /** Call it when the broker is registered, and so knows the others. Any thread. */
  public void start() {
    loop.execute(this::tick);
  }

  /** Any thread. */
  public void stop() {
    stopped = true;
  }

  private void tick() {
    if (stopped) {
      return;
    }
    loop.schedule(this::tick, TICK_NANOS);
    List<Integer> others = others();
    clock.retainPeers(others);
    if (answered || others.isEmpty() || ticks >= PATIENCE_TICKS) {
      check();
    }
    if ((!answered && ticks < PATIENCE_TICKS) || reported != null || ticks % TICKS_PER_ROUND == 0) {
      others.forEach(this::ask);
    }
    ticks++;
  }

  /** The brokers with the next higher ids, wrapping around, and running ones first. */
  private List<Integer> others() {
    List<BrokerImage> all = new ArrayList<>();
    brokers.image().get().cluster().brokers().values().forEach(all::add);
    return all.stream()
        .filter(broker -> broker.id() != brokers.nodeId())
        .sorted(
            Comparator.comparing(BrokerImage::fenced)
                .thenComparing(broker -> broker.id() < brokers.nodeId()))
        .limit(MAX_PEERS)
        .map(BrokerImage::id)
        .toList();
  }

  private void ask(int broker) {
    BrokerImage state = brokers.image().get().cluster().broker(broker);
    if (state == null || state.fenced() || !asking.add(broker)) {
      return;
    }
    long askedNanos = clock.monotonicNanos();
    peers
        .ask(broker)
        .whenCompleteAsync(
            (attestedMs, failure) -> {
              asking.remove(broker);
              if (failure == null) {
                answered = true;
                clock.heard(broker, attestedMs, askedNanos);
              }
            },
            loop);
  }

  private void check() {
    clock.check(holdMs.getAsLong());
    String doubt = clock.doubt();
    boolean changed = (doubt == null) != (reported == null);
    reported = doubt;
    if (changed && doubt != null) {
      LOG.warn(
          "this broker holds expiry, because {}. Correct the clock, or if it is right, run"
              + " 'millrace cluster clocks --accept'. clock={} expiresBy={}",
          doubt,
          Instant.ofEpochMilli(clock.wallMillis()),
          Instant.ofEpochMilli(clock.earliestMillis()));
    } else if (changed) {
      LOG.info(
          "this broker trusts its clock again, clock={}", Instant.ofEpochMilli(clock.wallMillis()));
    }
    long now = clock.monotonicNanos();
    CheckedClock.Memory memory = clock.memory();
    if (memory != null && (changed || storedNanos == null || now - storedNanos > STORE_NANOS)) {
      storedNanos = now;
      file.write(memory);
    }
  }
}
