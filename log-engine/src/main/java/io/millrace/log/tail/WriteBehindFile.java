package io.millrace.log.tail;

import io.millrace.concurrent.SingleWriter;
import io.millrace.log.storage.LogFile;
import io.millrace.protocol.record.Records;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A segment's file whose newest bytes can still be in a {@link TailChunk}. They are written later,
 * because one large write costs much less than many small ones. Reads and flushes include them.
 *
 * <p>Invariant: the pending bytes are in one chunk, and they are written or discarded before the
 * chunk is released.
 *
 * <p>The append loop appends. Any thread may read, or write the pending bytes. Only writing takes a
 * lock.
 */
@SingleWriter
public final class WriteBehindFile implements LogFile {

  /** The file ends with a part of this chunk, whose first byte belongs at {@code start}. */
  private record Appended(TailChunk chunk, long start, long end) {}

  private final LogFile file;
  private volatile @Nullable Appended appended;

  /** Where the pending bytes begin. Changed under the lock. */
  private volatile long written;

  /** Why the pending bytes will never be written. Guarded by this. */
  private @Nullable IOException failure;

  public WriteBehindFile(LogFile file) {
    this.file = file;
  }

  /** Appends the staged batches of a chunk at the end of the file, without writing them. */
  // hot: LogBenchmark
  public void append(TailChunk chunk, long position) throws IOException {
    Appended before = appended;
    if (before == null || before.chunk() != chunk) {
      beginAt(position);
      chunk.belongsTo(this);
    }
    appended = new Appended(chunk, position - chunk.shownBytes(), position + chunk.stagedBytes());
  }

  private synchronized void beginAt(long position) throws IOException {
    writePending();
    appended = null;
    written = position;
  }

  /** Hands the pending bytes to the operating system. A failure is final. */
  public synchronized void writePending() throws IOException {
    Appended now = appended;
    if (now == null || written == now.end()) {
      return;
    }
    if (failure != null) {
      throw failure;
    }
    if (!now.chunk().retain()) {
      throw closed();
    }
    try {
      file.write(bytes(now, written, now.end()), written);
      written = now.end();
    } catch (IOException e) {
      failure = e;
      throw e;
    } finally {
      now.chunk().release();
    }
  }

  /** Must be called before a chunk is released. */
  void detach(TailChunk chunk) throws IOException {
    Appended now = appended;
    if (now != null && now.chunk() == chunk) {
      beginAt(now.end());
    }
  }

  /** Makes sure that the pending bytes are never written. If there are any, later flushes fail. */
  synchronized void discardPending() {
    Appended now = appended;
    if (now == null || written == now.end()) {
      appended = null;
    } else if (failure == null) {
      failure = closed();
    }
  }

  private static IOException closed() {
    return new IOException("the log was closed before its newest records were written");
  }

  /** A {@link #slice} that ends here or earlier needs no write. */
  public long writtenEnd() {
    return appended == null ? Long.MAX_VALUE : written;
  }

  @Override
  public long size() throws IOException {
    Appended now = appended;
    return now == null ? file.size() : now.end();
  }

  @Override
  public int read(ByteBuffer into, long position, int needed) throws IOException {
    Appended now = appended;
    long from = Math.max(position, written); // read second: not older than the chunk
    long to = now == null ? from : Math.min(now.end(), position + into.remaining());
    // After a truncation, an old chunk can begin after the position.
    if (now == null || from >= to || from < now.start() || !now.chunk().retain()) {
      return file.read(into, position, needed);
    }
    try {
      int inFile = (int) (from - position);
      int read = file.read(into.slice(into.position(), inFile), position, needed);
      into.position(into.position() + read);
      if (read < inFile) {
        return read;
      }
      into.put(bytes(now, from, to));
      return (int) (to - position);
    } finally {
      now.chunk().release();
    }
  }

  @Override
  public boolean isCached(long position, int length) throws IOException {
    return file.isCached(position, length);
  }

  private static ByteBuffer bytes(Appended appended, long from, long to) {
    return appended.chunk().slice((int) (from - appended.start()), (int) (to - from));
  }

  @Override
  public Records slice(long position, int length) throws IOException {
    if (position + length > writtenEnd()) {
      writePending();
    }
    return file.slice(position, length);
  }

  @Override
  public void write(ByteBuffer from, long position) throws IOException {
    beginAt(position);
    file.write(from, position);
  }

  @Override
  public void truncate(long size) throws IOException {
    beginAt(size);
    file.truncate(size);
  }

  @Override
  public void force() throws IOException {
    writePending();
    file.force();
  }

  @Override
  public void close() throws IOException {
    discardPending();
    file.close();
  }
}
