package io.millrace.server.relay;

import io.millrace.concurrent.TaskFailures;
import io.millrace.store.ListedObject;
import io.millrace.store.StoreException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Deletes each object of the relay that two passes in a row have listed. The rule needs no clock
 * and no record of uploads, so it also covers crashes and late writes. An object that is deleted
 * too early only makes its follower ask again.
 *
 * <p>Most passes list only this broker's objects. After a start, and then every five minutes, two
 * passes list those of all brokers, because a broker may be gone for good.
 *
 * <p>One pass runs at a time, on the threads of the timers and the store.
 */
final class RelaySweeper {
  static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
  static final int PASSES_PER_CYCLE = 30;

  /** Bounds the memory after a long outage. Later passes get the other objects. */
  private static final int MAX_KEYS = 20_000;

  private static final int FAILURES_TO_REPORT = 2;

  private final RelayContext context;
  private final AtomicBoolean hasUploaded = new AtomicBoolean();
  private volatile @Nullable String lastingFailure;
  private volatile boolean closed;
  private Set<String> listedBefore = Set.of();
  private long passes;
  private int failures;

  RelaySweeper(RelayContext context) {
    this.context = context;
  }

  void start() {
    if (!closed) {
      context.timers().schedule(this::pass, INTERVAL_NANOS);
    }
  }

  /** Any thread. */
  void noteUpload() {
    hasUploaded.set(true);
  }

  /** Any thread. */
  Optional<String> lastingFailure() {
    return Optional.ofNullable(lastingFailure);
  }

  void close() {
    closed = true;
  }

  private void pass() {
    long inCycle = passes++ % PASSES_PER_CYCLE;
    // While no objects are expected, list only once per cycle, and do not report a failure.
    boolean expectsObjects = hasUploaded.getAndSet(false) || !listedBefore.isEmpty();
    if (closed || (!expectsObjects && inCycle != 0)) {
      start();
      return;
    }
    boolean listsAll = inCycle < 2 || failures > 0 || listedBefore.size() >= MAX_KEYS;
    String prefix = listsAll ? RelayObjects.PREFIX : RelayObjects.prefixOf(context.nodeId());
    Set<String> listed = new HashSet<>();
    sweep(prefix, "", listed)
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                listedBefore = listed;
                failures = 0;
                lastingFailure = null;
              } else if (expectsObjects) {
                retryAfter(failure);
              }
              start();
            })
        .exceptionally(TaskFailures::reportIfBug);
  }

  private void retryAfter(Throwable failure) {
    hasUploaded.set(true);
    if (++failures >= FAILURES_TO_REPORT) {
      lastingFailure = StoreException.of(failure).getMessage();
    }
  }

  private CompletableFuture<Void> sweep(String prefix, String after, Set<String> listed) {
    return context
        .objects()
        .list(prefix, after)
        .thenCompose(
            page -> {
              List<String> keys =
                  page.stream().map(ListedObject::key).filter(RelayObjects::isRelayKey).toList();
              listed.addAll(keys);
              List<String> old = keys.stream().filter(listedBefore::contains).toList();
              CompletableFuture<Void> deleted =
                  old.isEmpty()
                      ? CompletableFuture.completedFuture(null)
                      : context.objects().deleteAllVersions(old);
              return page.isEmpty() || listed.size() >= MAX_KEYS
                  ? deleted
                  : deleted.thenCompose(
                      done -> sweep(prefix, page.get(page.size() - 1).key(), listed));
            });
  }
}
