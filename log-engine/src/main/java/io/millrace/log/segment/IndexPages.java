package io.millrace.log.segment;

import io.millrace.log.segment.SparseIndex.Entry;
import io.millrace.log.storage.FreeSpace;
import io.millrace.log.storage.LogFile;
import io.millrace.log.storage.LogStorage;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code .pages} file of a segment: the entries that a {@link SegmentIndex} does not keep in
 * memory. Page n has the entries of region n, except for the first one, the <i>head</i>.
 *
 * <pre>
 *   page of 4 KiB: CRC-32C : int32 | entries : int32 | entry* | zeros
 *   entry: relative offset : int32 | position : int32 | largest timestamp before : int64
 * </pre>
 *
 * <p>The checksum also covers the head and the next head, which ties a page to its outline. A page
 * that cannot be written or read counts as empty, and is no error. The file is open only during a
 * call, and the operating system caches it. Any thread.
 */
final class IndexPages {

  private static final Logger LOG = LoggerFactory.getLogger(IndexPages.class);

  private static final int REGION_BYTES = 1 << 20;
  private static final int PAGE_BYTES = 4096;
  private static final int HEADER_BYTES = 2 * Integer.BYTES;
  static final int MAX_ENTRIES = (PAGE_BYTES - HEADER_BYTES) / Entry.BYTES;

  /** A region of large batches has fewer entries, and scanning it costs about as much as a page. */
  private static final int MIN_ENTRIES = 12;

  private record Page(Entry head, Entry nextHead, SparseIndex entries) {}

  private final LogStorage storage;

  private final BooleanSupplier isWritable;
  private volatile String path;

  /** Asked once for each segment, because that is slow. Its pages take at most 8 MiB. */
  private volatile boolean hasRoom;

  /**
   * The last even and odd page, because a read looks up its start and its end. Weak, so that the
   * heap does not grow with the segments that were read.
   */
  private final AtomicReferenceArray<WeakReference<Page>> lastRead = new AtomicReferenceArray<>(2);

  IndexPages(LogStorage storage, String path, BooleanSupplier isWritable) {
    this.storage = storage;
    this.path = path;
    this.isWritable = isWritable;
  }

  static int regionOf(Entry entry) {
    return entry.position() / REGION_BYTES;
  }

  static long endOfRegion(Entry entry) {
    return (regionOf(entry) + 1L) * REGION_BYTES;
  }

  /** Whether two entries are so far apart that a region of such entries fits into a page. */
  static boolean areApart(Entry earlier, Entry later) {
    return later.position() - earlier.position() >= REGION_BYTES / (MAX_ENTRIES + 1);
  }

  /** Writes the page of a region, whose head has the given number among the entries. */
  void write(SparseIndex entries, int headNumber, Entry nextHead) {
    if (!isWritable.getAsBoolean() || entries.size() - headNumber <= MIN_ENTRIES) {
      return;
    }
    ByteBuffer page = encode(entries, headNumber, nextHead);
    long position = (long) regionOf(entries.get(headNumber)) * PAGE_BYTES;

    hasRoom = hasRoom || FreeSpace.allowsOptionalFiles(storage);
    if (!hasRoom) {
      return;
    }
    try (LogFile file = storage.open(path, true)) {
      // Each load of an index of release 1.2.0 or earlier builds the same pages again.
      if (!page.equals(readPage(file, position))) {
        file.write(page, position);
      }
    } catch (IOException e) {
      LOG.debug("cannot write an index page path={}/{}", storage.describe(), path, e);
    }
  }

  private static ByteBuffer encode(SparseIndex entries, int headNumber, Entry nextHead) {
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES).position(HEADER_BYTES);
    Entry head = entries.get(headNumber);
    Entry last = head;
    for (int i = headNumber + 1; i < entries.size(); i++) {
      if (areApart(last, entries.get(i))) {
        last = entries.get(i);
        last.writeTo(page);
      }
    }
    page.putInt(Integer.BYTES, (page.position() - HEADER_BYTES) / Entry.BYTES);
    return page.putInt(0, checksum(page, head, nextHead)).clear();
  }

  /** The entries between two heads; none if the page is missing, damaged or out of date. */
  SparseIndex read(Entry head, Entry nextHead) {
    WeakReference<Page> last = lastRead.get(regionOf(head) % 2);
    Page known = last == null ? null : last.get();
    if (known != null && known.head.equals(head) && known.nextHead.equals(nextHead)) {
      return known.entries;
    }
    SparseIndex entries = new SparseIndex();
    withFile(
        file -> {
          ByteBuffer page = readPage(file, (long) regionOf(head) * PAGE_BYTES);
          if (page.getInt() == checksum(page, head, nextHead)) {
            for (int left = Math.min(MAX_ENTRIES, page.getInt()); left > 0; left--) {
              entries.add(Entry.readFrom(page));
            }
          }
        });
    lastRead.set(regionOf(head) % 2, new WeakReference<>(new Page(head, nextHead, entries)));
    return entries;
  }

  /** Brings the pages for a range of the segment's positions into the page cache. */
  void load(long from, long to) {
    withFile(
        file -> {
          for (long region = from / REGION_BYTES; region <= to / REGION_BYTES; region++) {
            file.read(ByteBuffer.allocate(1), region * PAGE_BYTES);
          }
        });
  }

  /** Flushes the pages. Call this before an outline is stored, because they are not built again. */
  void force() {
    withFile(LogFile::force);
  }

  /** Renames the file, if there is one. */
  void moveTo(String target) throws IOException {
    if (storage.exists(path)) {
      storage.rename(path, target);
    } else {
      storage.delete(target);
    }
    path = target;
  }

  private interface FileUse {
    void run(LogFile file) throws IOException;
  }

  private void withFile(FileUse use) {

    try (LogFile file = storage.open(path, false)) {
      use.run(file);
    } catch (IOException e) { // most often, the segment has no pages
      LOG.trace("cannot use the index pages path={}/{}", storage.describe(), path, e);
    }
  }

  /** Has zeros where the file ends early. */
  private static ByteBuffer readPage(LogFile file, long position) throws IOException {
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
    file.read(page, position);
    return page.clear();
  }

  private static int checksum(ByteBuffer page, Entry head, Entry nextHead) {
    ByteBuffer heads = ByteBuffer.allocate(2 * Entry.BYTES);
    head.writeTo(heads);
    nextHead.writeTo(heads);
    CRC32C crc = new CRC32C();
    crc.update(heads.flip());
    crc.update(page.slice(Integer.BYTES, PAGE_BYTES - Integer.BYTES));
    return (int) crc.getValue();
  }
}
