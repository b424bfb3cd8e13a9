package io.millrace.log.storage;

import static io.millrace.concurrent.Interleavings.check;

import io.millrace.concurrent.Interleavings;
import io.millrace.concurrent.TwoActors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A descriptor is never closed during a call, or between a write and its flush. */
@Tag("thorough")
final class FileCacheConcurrencyTest {

  @Test
  void eviction_whileAFileIsReadWrittenAndFlushed_losesNothing() {
    Interleavings.exploreRace(2_000, Evicting::new);
  }

  static final class Evicting implements TwoActors, FileCache.Source {
    private static final int MAX_UNFLUSHED = 6;

    private final AtomicInteger writes = new AtomicInteger();
    private final AtomicInteger flushedWrites = new AtomicInteger();
    private final AtomicInteger descriptors = new AtomicInteger();
    private final FileCache cache = new FileCache(8, this, FlushTimer.NONE);
    private final CachedChannel file =
        Interleavings.shared((CachedChannel) cache.open("file", true));

    Evicting() throws IOException {}

    /**
     * The step of an eviction that races with the calls. The search for a file has the cache's
     * lock.
     */
    private void evict() throws IOException {
      FileChannel descriptor = file.detachIfIdle();
      if (descriptor != null) {
        descriptor.close();
      }
    }

    @Override
    public void first() throws IOException {
      file.write(ByteBuffer.allocate(1), 0);
      file.write(ByteBuffer.allocate(1), 1);
      file.read(ByteBuffer.allocate(1), 0);
    }

    @Override
    public void second() throws IOException {
      evict();
      int before = writes.get();
      file.force(false);
      check(flushedWrites.get() >= before - 1, "the flush has left out a write that had ended");
      evict();
    }

    @Override
    public void verify() throws IOException {
      int unflushed = MAX_UNFLUSHED - cache.unflushedFilesLeft();
      check(unflushed == 1 || (unflushed == 0 && flushedWrites.get() == 2), "the count is wrong");
      file.force(false);
      check(flushedWrites.get() == 2, "a write is not flushed");
      check(cache.unflushedFilesLeft() == MAX_UNFLUSHED, "a flushed file is still counted");
      evict();
      check(descriptors.get() == 0, "an idle descriptor cannot be closed");
    }

    @Override
    public FileChannel open(String path, boolean create) {
      descriptors.incrementAndGet();
      return new Descriptor();
    }

    @Override
    public Closeable reserve() {
      return () -> {};
    }

    @Override
    public boolean takeSpare() {
      return true;
    }

    private final class Descriptor extends UnsupportedChannel {
      private volatile int lastWrite;

      @Override
      public int read(ByteBuffer into, long position) {
        check(isOpen(), "closed during a read");
        return 1;
      }

      @Override
      public int write(ByteBuffer from, long position) {
        lastWrite = writes.incrementAndGet();
        check(isOpen(), "closed during a write");
        return 1;
      }

      @Override
      public void force(boolean metaData) {
        flushedWrites.set(writes.get());
        check(isOpen(), "closed during a flush");
      }

      @Override
      protected void implCloseChannel() {
        check(lastWrite <= flushedWrites.get(), "closed before a flush");
        descriptors.decrementAndGet();
      }
    }
  }
}
