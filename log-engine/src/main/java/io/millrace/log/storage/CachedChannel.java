package io.millrace.log.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A channel whose descriptor the {@link FileCache} may close between two calls. The next call opens
 * the file again, so a response that waits for a slow client holds no descriptor. It supports only
 * positional I/O. Thread-safe.
 */
final class CachedChannel extends FileChannel {

  private interface Call<T> {
    T on(FileChannel descriptor) throws IOException;
  }

  private final FileCache cache;
  private final AtomicLong writes = new AtomicLong();
  private final Object flushLock = new Object();

  /** Null if the file was deleted or replaced. Written by {@link FileNames}. */
  volatile @Nullable String path;

  /** How many writes the last flush included; -1 before the first. Written under the flush lock. */
  private volatile long flushedWrites = -1;

  /** Written under the flush lock. */
  private volatile @Nullable IOException failedFlush;

  // Guarded by this, which is never held during I/O.
  private @Nullable FileChannel descriptor;
  private int calls;
  private boolean recentlyUsed;

  CachedChannel(FileCache cache) {
    this.cache = cache;
  }

  /** The descriptor, which stays open until {@link #release}; null if there is none. */
  synchronized @Nullable FileChannel tryAcquire() {
    if (descriptor != null) {
      calls++;
      recentlyUsed = true;
    }
    return descriptor;
  }

  /** Sets the descriptor, and acquires it. */
  synchronized void attach(FileChannel opened) {
    descriptor = opened;
    calls++;
  }

  synchronized void release() {
    calls--;
  }

  /** Gives up the descriptor, unless it was used since the last attempt. */
  synchronized @Nullable FileChannel detachIfIdle() {
    boolean idle = calls == 0 && !recentlyUsed;
    recentlyUsed = false;
    return idle ? detach() : null;
  }

  synchronized @Nullable FileChannel detach() {
    FileChannel detached = descriptor;
    descriptor = null;
    return detached;
  }

  private synchronized boolean isDetached() {
    return descriptor == null;
  }

  boolean isFlushed() {
    return flushedWrites == writes.get();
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
      writes.incrementAndGet();
      cache.written(this);
      release();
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
    if (failedFlush == null && isOpen() && isFlushed() && isDetached()) {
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
    cache.flushed(this);
  }

  private void flush(FileChannel open, boolean metaData) throws IOException {
    if (failedFlush != null) {
      throw failedFlush;
    }
    long included = writes.get();
    try {
      open.force(metaData);
    } catch (IOException e) {
      failedFlush = e;
      throw e;
    }
    flushedWrites = included;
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
