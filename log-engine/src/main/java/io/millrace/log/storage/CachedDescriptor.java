package io.millrace.log.storage;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the descriptor of a {@link CachedChannel} may be closed.
 *
 * <p>Thread-safe, without a lock. All reasons are in one immutable {@link State}, which changes
 * only by compare-and-set. So an eviction sees every call and every write that came before it, and
 * a later call sees the eviction.
 *
 * @param <D> a channel, except in the tests of races, because Lincheck does not support channels
 */
final class CachedDescriptor<D> {

  /**
   * The descriptor, and the reasons to keep it open.
   *
   * @param calls how many calls are using the descriptor
   * @param writes how many writes have ended
   * @param flushedWrites how many of them the last flush included; -1 before the first flush
   */
  private record State<D>(
      @Nullable D descriptor, int calls, long writes, long flushedWrites, boolean deleted) {

    boolean isUnflushed() {
      return descriptor != null && !deleted && writes > Math.max(0, flushedWrites);
    }

    State<D> with(@Nullable D other) {
      return new State<>(other, calls, writes, flushedWrites, deleted);
    }

    State<D> plusCalls(int change) {
      return new State<>(descriptor, calls + change, writes, flushedWrites, deleted);
    }

    State<D> afterWrite() {
      return new State<>(descriptor, calls - 1, writes + 1, flushedWrites, deleted);
    }

    State<D> flushedUpTo(long included) {
      return new State<>(descriptor, calls, writes, included, deleted);
    }

    State<D> asDeleted() {
      return new State<>(descriptor, calls, writes, flushedWrites, true);
    }
  }

  private final AtomicReference<State<D>> state =
      new AtomicReference<>(new State<>(null, 0, 0, -1, false));
  private final AtomicInteger unflushedFiles;

  /**
   * @param unflushedFiles counts this file while it {@link #isUnflushed}
   */
  CachedDescriptor(AtomicInteger unflushedFiles) {
    this.unflushedFiles = unflushedFiles;
  }

  private State<D> state() {
    return Objects.requireNonNull(state.get());
  }

  /** Changes the state, and returns the former one. */
  private State<D> update(UnaryOperator<State<D>> change) {
    while (true) {
      State<D> before = state();
      State<D> after = change.apply(before);
      if (state.compareAndSet(before, after)) {
        if (before.isUnflushed() != after.isUnflushed()) {
          unflushedFiles.addAndGet(after.isUnflushed() ? 1 : -1);
        }
        return before;
      }
    }
  }

  /** The descriptor, which stays open until it is released; null if there is none. */
  @Nullable D tryAcquire() {
    return update(now -> now.descriptor == null ? now : now.plusCalls(1)).descriptor;
  }

  /** Sets the descriptor, and acquires it. */
  void attach(D opened) {
    update(now -> now.with(opened).plusCalls(1));
  }

  void release() {
    update(now -> now.plusCalls(-1));
  }

  /**
   * Releases the descriptor, and counts the write. Counting it earlier would be wrong, because a
   * flush that began during the write may not include it.
   */
  void releaseAfterWrite() {
    update(State::afterWrite);
  }

  long endedWrites() {
    return state().writes;
  }

  /** Notes a flush that began after so many {@link #endedWrites}. One thread at a time. */
  void flushed(long writes) {
    update(now -> now.flushedUpTo(writes));
  }

  /** Gives up the descriptor, unless a call is using it or a write is not flushed. */
  @Nullable D detachIfIdle() {
    State<D> now = state();
    return now.calls == 0 && !now.isUnflushed() && state.compareAndSet(now, now.with(null))
        ? now.descriptor
        : null;
  }

  @Nullable D detach() {
    return update(now -> now.with(null)).descriptor;
  }

  /** Notes that the file is gone, so its writes need no flush. */
  void markDeleted() {
    update(State::asDeleted);
  }

  /** Whether the file has to keep its descriptor until a flush. */
  boolean isUnflushed() {
    return state().isUnflushed();
  }

  /** Whether a flush need not open the file again. */
  boolean isDetachedAfterFlush() {
    State<D> now = state();
    return now.descriptor == null && now.flushedWrites == now.writes;
  }
}
