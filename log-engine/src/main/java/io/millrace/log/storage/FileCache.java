package io.millrace.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how many segments of a log directory are open. See docs/design/log.md.
 *
 * <p>Invariant: a written file keeps its descriptor until it is flushed, because the kernel may
 * forget a failed write of a closed file. Such files fill at most three quarters of the cache, so a
 * reader waits for a flush only if the process has no descriptor left.
 *
 * <p>Thread-safe. Reading or writing a file that has a descriptor takes no lock, unless too many
 * files are unflushed. Locks are taken in this order: the path lock, the channel's flush lock, this
 * object's monitor. Only the first two are held during I/O.
 */
final class FileCache {
  private static final Logger LOG = LoggerFactory.getLogger(FileCache.class);

  private static final int MIN_CAPACITY = 8;
  private static final int RESERVED_DESCRIPTORS = 8;

  /** Where the descriptors come from. */
  interface Source {
    FileChannel open(String path, boolean create) throws IOException;

    /** Opens a placeholder descriptor to hold in reserve. */
    Closeable reserve() throws IOException;

    /** Whether the process has enough descriptors left for other work if the cache grows by one. */
    boolean takeSpare();
  }

  private final int capacity;
  private final Source source;
  private final FlushTimer timer;
  private final FileNames names = new FileNames();

  /** Lets a file be opened again even if connections have taken all other descriptors. */
  private final Queue<Closeable> reserve = new ConcurrentLinkedQueue<>();

  /** Lags behind the states of the channels by at most one change for each thread. */
  private final AtomicInteger unflushed = new AtomicInteger();

  // Guarded by this. Each channel with a descriptor is in one of the sets, the oldest first.
  private final Set<CachedChannel> live = new LinkedHashSet<>();
  private final Set<CachedChannel> deleted = new LinkedHashSet<>();
  private long misses;
  private boolean closed;

  FileCache(int capacity, Source source, FlushTimer timer) {
    this.capacity = Math.max(MIN_CAPACITY, capacity);
    this.source = source;
    this.timer = timer;
  }

  FileChannel open(String path, boolean create) throws IOException {
    CachedChannel file = new CachedChannel(this, unflushed);
    synchronized (names.lockOf(path)) {
      add(file, source.open(path, create));
      names.set(file, path);
    }
    file.release();
    return file;
  }

  /** Makes sure that one more file leaves enough descriptors for other work; false if it cannot. */
  boolean makeRoom() {
    return size() >= capacity || source.takeSpare() || evict();
  }

  /** Runs the rename of a file or directory. */
  void rename(String from, String to, DiskWork rename) throws IOException {
    names.withLocksOf(
        from,
        to,
        () -> {
          delete(to, rename);
          names.renamed(from, to);
        });
  }

  /** Runs the deletion of a file or directory. Its channels stay readable. */
  void delete(String path, DiskWork deletion) throws IOException {
    synchronized (names.lockOf(path)) {
      List<CachedChannel> files = names.at(path);
      List<CachedChannel> held = new ArrayList<>();
      try {
        for (CachedChannel file : files) {
          if (held.size() < maxDeleted() && tryReopen(file)) {
            held.add(file);
          }
        }
        deletion.run();
        files.forEach(file -> names.set(file, null));
        held.forEach(file -> closeQuietly(keepDeleted(file)));
      } finally {
        held.forEach(CachedChannel::release);
      }
    }
  }

  private int maxDeleted() {
    return capacity / 8;
  }

  private boolean tryReopen(CachedChannel file) {
    try {
      reopen(file);
      return true;
    } catch (IOException e) { // the file's readers will get an error and retry
      LOG.debug("cannot keep a deleted file open path={}", file.path, e);
      return false;
    }
  }

  /**
   * Keeps a deleted file open. If there are too many, returns the oldest one for the caller to
   * close.
   */
  private synchronized @Nullable CachedChannel keepDeleted(CachedChannel file) {
    if (live.remove(file)) {
      file.descriptor.markDeleted();
      deleted.add(file);
    }
    return deleted.size() > maxDeleted() ? removeFirst(deleted) : null;
  }

  /** Reopens a channel's file if necessary, and returns its descriptor, already acquired. */
  FileChannel reopen(CachedChannel file) throws IOException {
    for (String path = file.path; path != null; path = file.path) {
      synchronized (names.lockOf(path)) {
        FileChannel descriptor = file.tryAcquire();
        if (descriptor != null) {
          return descriptor;
        }
        if (path.equals(file.path)) {
          descriptor = openEvicted(path);
          add(file, descriptor);
          return descriptor;
        }
      }
    }
    FileChannel keptByDeletion = file.tryAcquire();
    if (keptByDeletion == null) {
      throw new ClosedChannelException();
    }
    return keptByDeletion;
  }

  private FileChannel openEvicted(String path) throws IOException {
    synchronized (this) {
      misses++;
    }
    makeRoom();
    while (true) {
      try {
        return source.open(path, false);
      } catch (TooManyOpenFilesException e) {
        if (!closeQuietly(detachIdle()) && !closeQuietly(reserve.poll()) && !flushOne()) {
          throw e;
        }
      }
    }
  }

  private void add(CachedChannel file, FileChannel descriptor) throws IOException {
    if (!attach(file, descriptor)) {
      descriptor.close();
      throw new ClosedChannelException();
    }
    boolean evicted = true;
    while (evicted && size() > capacity) {
      evicted = evict();
    }
  }

  private synchronized boolean attach(CachedChannel file, FileChannel descriptor) {
    if (closed || !file.isOpen()) {
      return false;
    }
    file.descriptor.attach(descriptor);
    live.add(file);
    return true;
  }

  private boolean evict() {
    try {
      while (reserve.size() < RESERVED_DESCRIPTORS) {
        reserve.add(source.reserve());
      }
    } catch (IOException e) {
      LOG.debug("cannot reserve a file descriptor; the next eviction tries again", e);
    }
    return closeQuietly(detachIdle());
  }

  /**
   * Takes the descriptor from an idle, flushed file; null if there is none. This uses the clock
   * algorithm because, unlike LRU, it needs no shared lock when an open file is read.
   */
  private synchronized @Nullable FileChannel detachIdle() {
    for (int left = 2 * live.size(); left > 0; left--) {
      CachedChannel file = removeFirst(live);
      FileChannel descriptor =
          file.descriptor.isUnflushed() || file.takeRecentUse()
              ? null
              : file.descriptor.detachIfIdle();
      if (descriptor != null) {
        return descriptor;
      }
      live.add(file);
    }
    return null;
  }

  /**
   * An unflushed file, preferably one that was not used lately; null if there is none. The file
   * moves to the end, so that another thread takes the next one.
   */
  private synchronized @Nullable CachedChannel nextUnflushed() {
    for (int step = 0; step < 2 * live.size(); step++) {
      CachedChannel file = removeFirst(live);
      live.add(file);
      if (file.descriptor.isUnflushed() && (!file.takeRecentUse() || step >= live.size())) {
        return file;
      }
    }
    return null;
  }

  /** How many more files can be written before each further one costs a flush. */
  int unflushedFilesLeft() {
    return capacity / 4 * 3 - unflushed.get();
  }

  /** Flushes files while too many are unflushed. Called after each write. */
  void limitUnflushed() throws IOException {
    boolean flushed = true;
    while (flushed && unflushedFilesLeft() < 0) {
      flushed = flushOne();
    }
  }

  /**
   * Flushes one unflushed file, so that its descriptor may be closed. Returns false if there is no
   * such file.
   */
  private boolean flushOne() throws IOException {
    CachedChannel file = nextUnflushed();
    if (file == null) {
      return false;
    }
    try {
      timer.force(file);
    } catch (IOException e) {
      if (file.isOpen()) {
        throw new IOException("flush of " + file.path + " failed: " + e.getMessage(), e);
      }
    }
    return true;
  }

  /** Forgets a channel that was closed. */
  void remove(CachedChannel file) throws IOException {
    names.set(file, null);
    FileChannel descriptor;
    synchronized (this) {
      live.remove(file);
      deleted.remove(file);
      descriptor = file.descriptor.detach();
    }
    if (descriptor != null) {
      descriptor.close();
    }
  }

  synchronized int size() {
    return live.size() + deleted.size();
  }

  /** How often a file had to be opened again. */
  synchronized long misses() {
    return misses;
  }

  /** Closes all descriptors for good, without a flush. */
  void close() {
    List<Closeable> open = new ArrayList<>(reserve);
    synchronized (this) {
      closed = true;
      List.of(live, deleted).forEach(open::addAll);
    }
    open.forEach(FileCache::closeQuietly);
  }

  private static CachedChannel removeFirst(Set<CachedChannel> files) {
    CachedChannel first = files.iterator().next();
    files.remove(first);
    return first;
  }

  /** Returns whether there was anything to close. */
  private static boolean closeQuietly(@Nullable Closeable file) {
    if (file == null) {
      return false;
    }
    try {
      file.close();
    } catch (IOException e) { // it has no writes that still matter
      LOG.debug("cannot close a file", e);
    }
    return true;
  }
}
