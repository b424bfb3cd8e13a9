package io.millrace.log.partition;

import io.millrace.concurrent.Clock;
import io.millrace.log.LogRead;
import io.millrace.log.PartitionLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Brings old records of one log from disk into the page cache, on the readers of its directory, so
 * that reading and sending them does not wait for the disk.
 *
 * <p>Any thread. A second request for the same offset joins the first. Loaded records count as in
 * memory for {@link PartitionLog#LOADED_NANOS} only, because the kernel may drop them.
 */
final class DiskLoads {

  private static final int SWEEP_ABOVE = 8;

  /** Reads records and brings their bytes into memory. Returns the result for the reader. */
  interface Loader {
    LogRead load(long fromOffset, int maxBytes);
  }

  private static final class Load {
    final int maxBytes;
    final CompletableFuture<Void> done = new CompletableFuture<>();
    final AtomicBoolean hasBegun = new AtomicBoolean();
    volatile boolean isUrgent;
    volatile long freshUntilNanos;

    /** One past the last offset whose batch was checked. */
    volatile long checkedTo;

    volatile LogRead.@Nullable Failed failure;

    Load(int maxBytes) {
      this.maxBytes = maxBytes;
    }
  }

  private final Executor readers;
  private final Consumer<IntSupplier> pacedReaders;
  private final Clock clock;
  private final Loader loader;
  private final ConcurrentHashMap<Long, Load> byOffset = new ConcurrentHashMap<>();

  /** Grows with the number of recent loads, so that not every new load triggers a sweep. */
  private volatile int sweepAbove = SWEEP_ABOVE;

  DiskLoads(Executor readers, Consumer<IntSupplier> pacedReaders, Clock clock, Loader loader) {
    this.readers = readers;
    this.pacedReaders = pacedReaders;
    this.clock = clock;
    this.loader = loader;
  }

  /** Whether the bytes were loaded a moment ago. */
  boolean isLoaded(long fromOffset, int maxBytes) {
    Load known = byOffset.get(fromOffset);
    return known != null && known.maxBytes >= maxBytes && known.done.isDone() && !isStale(known);
  }

  /** One past the last offset whose batch a load checked a moment ago, -1 for none. */
  long checkedTo(long fromOffset) {
    Load known = byOffset.get(fromOffset);
    return known != null && known.done.isDone() && !isStale(known) ? known.checkedTo : -1;
  }

  /**
   * Starts or joins a load. The future completes exceptionally when too many reads wait for the
   * disk.
   */
  CompletableFuture<Void> load(long fromOffset, int maxBytes) {
    return load(fromOffset, maxBytes, /* isUrgent= */ true);
  }

  /** Like {@link #load}, but the load waits for its turn unless an urgent one joins it. */
  CompletableFuture<Void> loadPaced(long fromOffset, int maxBytes) {
    return load(fromOffset, maxBytes, /* isUrgent= */ false);
  }

  private CompletableFuture<Void> load(long fromOffset, int maxBytes, boolean isUrgent) {
    Load known = byOffset.get(fromOffset);
    if (known != null && known.maxBytes >= maxBytes && !isStale(known)) {
      if (isUrgent && !known.isUrgent && !known.hasBegun.get()) {
        submit(fromOffset, known, isUrgent);
      }
      return known.done;
    }
    if (byOffset.size() > sweepAbove) {
      byOffset.values().removeIf(this::isStale);
      sweepAbove = Math.max(SWEEP_ABOVE, 2 * byOffset.size());
    }
    Load load = new Load(maxBytes);
    byOffset.put(fromOffset, load);
    submit(fromOffset, load, isUrgent);
    return load.done;
  }

  private void submit(long fromOffset, Load load, boolean isUrgent) {
    try {
      if (isUrgent) {
        load.isUrgent = true;
        readers.execute(() -> run(fromOffset, load));
      } else {
        pacedReaders.accept(() -> run(fromOffset, load));
      }
    } catch (RejectedExecutionException e) {
      if (load.hasBegun.compareAndSet(false, true)) {
        byOffset.remove(fromOffset, load);
        load.done.completeExceptionally(e);
      }
    }
  }

  private boolean isStale(Load load) {
    return load.done.isDone() && clock.monotonicNanos() - load.freshUntilNanos > 0;
  }

  /** Returns how many bytes it has loaded. */
  private int run(long fromOffset, Load load) {
    if (!load.hasBegun.compareAndSet(false, true)) {
      return 0;
    }
    try {
      LogRead read = loader.load(fromOffset, load.maxBytes);
      load.failure = read instanceof LogRead.Failed failed ? failed : null;
      load.checkedTo = read instanceof LogRead.Data data ? data.nextOffset() : -1;
      load.freshUntilNanos = clock.monotonicNanos() + PartitionLog.LOADED_NANOS;
      load.done.complete(null);
      return read.asRecords().sizeInBytes();
    } catch (RuntimeException | Error e) {
      byOffset.remove(fromOffset, load);
      load.done.completeExceptionally(e);
      return 0;
    }
  }

  /** Why the last load from an offset failed, so that it is not repeated; or null. */
  LogRead.@Nullable Failed failure(long fromOffset) {
    Load known = byOffset.get(fromOffset);
    return known == null || !known.done.isDone() || isStale(known) ? null : known.failure;
  }
}
