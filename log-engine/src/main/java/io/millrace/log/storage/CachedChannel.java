package io.millrace.log.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A channel whose descriptor the {@link FileCache} may close between two calls. The next call opens
 * the file again, so a response that waits for a slow client holds no descriptor. It supports only
 * positional I/O.
 *
 * <p>Thread-safe. Everything that decides whether the descriptor may be closed is in one immutable
 * {@link State}, which changes only by compare-and-set. So an eviction sees every call and every
 * write that came before it, and a later call sees the eviction. Only a flush takes a lock.
 */
final class CachedChannel extends FileChannel {

  private interface Call<T> {
    T on(FileChannel descriptor) throws IOException;
  }

  /**
   * The descriptor, and the reasons to keep it open.
   *
   * @param calls how many calls are using the descriptor
   * @param writes how many writes have ended
   * @param flushedWrites how many of them the last flush included; -1 before the first flush
   */
  private record State(
      @Nullable FileChannel descriptor,
      int calls,
      long writes,
      long flushedWrites,
      boolean deleted) {

    boolean isUnflushed() {
      return descriptor != null && !deleted && writes > Math.max(0, flushedWrites);
    }

    State with(@Nullable FileChannel other) {
      return new State(other, calls, writes, flushedWrites, deleted);
    }

    State plusCalls(int change) {
      return new State(descriptor, calls + change, writes, flushedWrites, deleted);
    }

    State afterWrite() {
      return new State(descriptor, calls - 1, writes + 1, flushedWrites, deleted);
    }

    State flushedUpTo(long included) {
      return new State(descriptor, calls, writes, included, deleted);
    }

    State asDeleted() {
      return new State(descriptor, calls, writes, flushedWrites, true);
    }
  }

  private final FileCache cache;
  private final AtomicReference<State> state =
      new AtomicReference<>(new State(null, 0, 0, -1, false));
  private final Object flushLock = new Object();

  /** Null if the file was deleted or replaced. Written by {@link FileNames}. */
  volatile @Nullable String path;

  /** Written under the flush lock. */
  private volatile @Nullable IOException failedFlush;

  /** Only a hint for the choice of a file to close or flush, so a lost update does no harm. */
  private volatile boolean recentlyUsed;

  CachedChannel(FileCache cache) {
    this.cache = cache;
  }

  private State state() {
    return Objects.requireNonNull(state.get());
  }

  /** Changes the state, and returns the former one. */
  private State update(UnaryOperator<State> change) {
    while (true) {
      State before = state();
      State after = change.apply(before);
      if (state.compareAndSet(before, after)) {
        if (before.isUnflushed() != after.isUnflushed()) {
          cache.countUnflushed(after.isUnflushed() ? 1 : -1);
        }
        return before;
      }
    }
  }

  /** The descriptor, which stays open until {@link #release}; null if there is none. */
  @Nullable FileChannel tryAcquire() {
    FileChannel open = update(now -> now.descriptor == null ? now : now.plusCalls(1)).descriptor;
    if (open != null && !recentlyUsed) {
      recentlyUsed = true;
    }
    return open;
  }

  /** Sets the descriptor, and acquires it. */
  void attach(FileChannel opened) {
    update(now -> now.with(opened).plusCalls(1));
  }

  void release() {
    update(now -> now.plusCalls(-1));
  }

  /** Whether the file was used since the last call of this method. */
  boolean takeRecentUse() {
    boolean used = recentlyUsed;
    recentlyUsed = false;
    return used;
  }

  /** Gives up the descriptor, unless a call is using it or a write is not flushed. */
  @Nullable FileChannel detachIfIdle() {
    State now = state();
    return now.calls == 0 && !now.isUnflushed() && state.compareAndSet(now, now.with(null))
        ? now.descriptor
        : null;
  }

  @Nullable FileChannel detach() {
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

  private FileChannel acquire() throws IOException {
    FileChannel open = tryAcquire();
    return open == null ? cache.reopen(this) : open;
  }

  private <T> T use(Call<T> call) throws IOException {
    FileChannel open = acquire();
    try {
      return call.on(open);
    } finally {
      release();
    }
  }

  private <T> T change(Call<T> call) throws IOException {
    FileChannel open = acquire();
    T result;
    try {
      result = call.on(open);
    } finally {
      // Count the write after it ends, because a flush that began during the write may not include
      // it.
      update(State::afterWrite);
    }
    cache.limitUnflushed();
    return result;
  }

  @Override
  public long size() throws IOException {
    return use(FileChannel::size);
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
    return use(open -> open.transferTo(position, count, target));
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long position, long size) throws IOException {
    return use(open -> open.map(mode, position, size));
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    if (size < size()) {
      change(open -> open.truncate(size));
    }
    return this;
  }

  /**
   * Flushes the file. After one failure, every later flush fails too, so the owner also learns of a
   * failed flush that the cache started.
   */
  @Override
  public void force(boolean metaData) throws IOException {
    State now = state();
    if (failedFlush == null
        && isOpen()
        && now.descriptor == null
        && now.flushedWrites == now.writes) {
      return;
    }
    // Acquire before taking the flush lock, because this may take the path lock.
    FileChannel open = acquire();
    try {
      synchronized (flushLock) {
        flush(open, metaData);
      }
    } finally {
      release();
    }
  }

  private void flush(FileChannel open, boolean metaData) throws IOException {
    if (failedFlush != null) {
      throw failedFlush;
    }
    long included = state().writes;
    try {
      open.force(metaData);
    } catch (IOException e) {
      failedFlush = e;
      throw e;
    }
    update(now -> now.flushedUpTo(included));
  }

  @Override
  protected void implCloseChannel() throws IOException {
    cache.remove(this);
  }

  @Override
  public int read(ByteBuffer into, long position) throws IOException {
    return use(open -> open.read(into, position));
  }

  @Override
  public int read(ByteBuffer into) {
    throw unsupported();
  }

  @Override
  public long read(ByteBuffer[] into, int offset, int length) {
    throw unsupported();
  }

  @Override
  public int write(ByteBuffer from, long position) throws IOException {
    return change(open -> open.write(from, position));
  }

  @Override
  public int write(ByteBuffer from) {
    throw unsupported();
  }

  @Override
  public long write(ByteBuffer[] from, int offset, int length) {
    throw unsupported();
  }

  @Override
  public long transferFrom(ReadableByteChannel from, long position, long count) throws IOException {
    return change(open -> open.transferFrom(from, position, count));
  }

  @Override
  public long position() {
    throw unsupported();
  }

  @Override
  public FileChannel position(long position) {
    throw unsupported();
  }

  @Override
  public FileLock lock(long position, long size, boolean shared) {
    throw unsupported();
  }

  @Override
  public FileLock tryLock(long position, long size, boolean shared) {
    throw unsupported();
  }

  private static UnsupportedOperationException unsupported() {
    return new UnsupportedOperationException("a position or lock would end with the descriptor");
  }
}
