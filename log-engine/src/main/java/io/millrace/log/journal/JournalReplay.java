package io.millrace.log.journal;

import io.millrace.log.TopicPartitionId;
import io.millrace.log.segment.DamagedSegmentException;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.storage.AtomicFile;
import io.millrace.log.storage.DiskFullException;
import io.millrace.log.storage.DiskWork;
import io.millrace.log.storage.LogFile;
import io.millrace.log.storage.LogStorage;
import io.millrace.log.storage.ParallelWork;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.CorruptRecordsException;
import io.millrace.protocol.record.MemoryRecords;
import io.millrace.protocol.record.RecordBatch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the entries of a journal to their segments again, before the logs are recovered. It can be
 * interrupted and repeated. Confined to the thread that opens the logs, except for creations and
 * flushes.
 */
final class JournalReplay implements Closeable {

  private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);

  private static final int MIN_LOGS_PER_PASS = 64;

  private interface EntryVisitor {
    void visit(JournalEntry entry, ByteBuffer bytes) throws IOException;
  }

  private final LogStorage storage;
  private final Journal.Creator creator;
  private final ParallelWork parallel;

  /** By log. Only the entries after its last release count. */
  private final Map<String, Integer> releasesAhead = new HashMap<>();

  private final Map<String, LogFile> segments = new LinkedHashMap<>();
  private final Set<String> restored = ConcurrentHashMap.newKeySet();
  private final Map<String, IOException> failures = new ConcurrentHashMap<>();
  private final Map<String, Long> durableEnds = new HashMap<>();
  private int restoredSegments;
  private long restoredBytes;

  JournalReplay(LogStorage storage, Journal.Creator creator, ParallelWork parallel) {
    this.parallel = parallel;
    this.storage = storage;
    this.creator = creator;
  }

  /** When this returns, the segments of the {@link #restored} logs are flushed. */
  void run(List<JournalFile> oldestFirst) throws IOException {
    Set<String> logs = new LinkedHashSet<>();
    Map<String, DiskWork> creations = new LinkedHashMap<>();
    forEachEntry(
        oldestFirst,
        (entry, bytes) -> {
          logs.add(entry.directory());
          if (entry.isRelease()) {
            releasesAhead.merge(entry.directory(), 1, Integer::sum);
            restored.add(entry.directory()); // the release itself may be in memory only
            creations.remove(entry.directory());
          } else if (entry.segment() == JournalEntry.CREATION) {
            Uuid topicId = new Uuid(bytes.getLong(), bytes.getLong());
            creations.put(entry.directory(), () -> create(entry, topicId));
          }
        });
    if (!creations.isEmpty()) {
      parallel.forEach(creations.values(), DiskWork::run);
      storage.syncDirectory("");
    }
    // With more logs than can stay open, a single pass would need a flush for each entry.
    while (!logs.isEmpty()) {
      int count = Math.max(MIN_LOGS_PER_PASS, storage.unflushedFilesLeft());
      Set<String> some = logs.stream().limit(count).collect(Collectors.toSet());
      replay(oldestFirst, some);
      logs.removeAll(some);
    }
    if (restoredBytes > 0) {
      LOG.info(
          "replayed the journal after an unclean stop path={} segments={} bytes={}",
          storage.describe(),
          restoredSegments,
          restoredBytes);
    }
  }

  private void replay(List<JournalFile> oldestFirst, Set<String> logs) throws IOException {
    forEachEntry(
        oldestFirst,
        (entry, bytes) -> {
          if (!logs.contains(entry.directory())) {
            return;
          }
          if (entry.isRelease()) {
            releasesAhead.merge(entry.directory(), -1, Integer::sum);
          } else if (releasesAhead.getOrDefault(entry.directory(), 0) == 0
              && entry.segment() != JournalEntry.CREATION) {
            tryRestore(entry, () -> restore(entry, bytes));
          }
        });
    parallel.forEach(segments.values(), LogFile::force);
    restoredSegments += segments.size();
    close();
    segments.clear();
  }

  Set<String> restored() {
    return restored;
  }

  /**
   * The logs whose files are too short or could not be written, by directory. They still need their
   * entries.
   */
  Map<String, IOException> failures() {
    return failures;
  }

  /** The offset after the last restored record of each log, by directory. */
  Map<String, Long> durableEnds() {
    return durableEnds;
  }

  private void create(JournalEntry entry, Uuid topicId) throws DiskFullException {
    tryRestore(
        entry, () -> creator.create(TopicPartitionId.ofDirectory(topicId, entry.directory())));
  }

  private void tryRestore(JournalEntry entry, DiskWork restore) throws DiskFullException {
    if (failures.containsKey(entry.directory())) {
      return;
    }
    try {
      restore.run();
      restored.add(entry.directory());
    } catch (DiskFullException e) {
      LOG.error(
          "the disk has no space for the records in the journal. Free some space, but"
              + " do not delete the journal. path={}",
          storage.describe());
      throw e; // nothing is wrong with the log
    } catch (IOException e) {
      restored.remove(entry.directory());
      failures.put(entry.directory(), e);
    } catch (CorruptRecordsException | IllegalArgumentException e) {
      restored.remove(entry.directory());
      failures.put(
          entry.directory(), new IOException("the journal has an invalid entry: " + entry, e));
    }
  }

  private static void forEachEntry(List<JournalFile> files, EntryVisitor visitor)
      throws IOException {
    for (JournalFile file : files) {
      file.forEachFrame(
          frame -> {
            while (frame.hasRemaining()) {
              JournalEntry entry = JournalEntry.read(frame);
              visitor.visit(entry, frame.slice(frame.position(), entry.size()));
              frame.position(frame.position() + entry.size());
            }
          });
    }
  }

  /** Also writes bytes that seem to be there. After a failed flush, they are only in memory. */
  private void restore(JournalEntry entry, ByteBuffer bytes) throws IOException {
    String path =
        AtomicFile.join(entry.directory(), SegmentFiles.name(entry.segment(), SegmentFiles.LOG));
    LogFile segment = segments.get(path);
    if (segment == null) {
      if (!storage.exists(path)) {
        // Deleted by retention, or with its log. If it was lost instead, the log ends too early.
        if (storage.exists(entry.directory())) {
          noteEnd(entry, bytes);
        }
        return;
      }
      segment = storage.openCached(path, false);
      segments.put(path, segment);
    }
    if (entry.position() > segment.size()) {
      throw new DamagedSegmentException(
          entry.segment(),
          path + " ends at byte " + segment.size() + ", but " + entry.position() + " were durable");
    }
    noteEnd(entry, bytes);
    segment.write(bytes, entry.position());
    restoredBytes += entry.size();
  }

  private void noteEnd(JournalEntry entry, ByteBuffer bytes) {
    for (RecordBatch batch : MemoryRecords.wrap(bytes).batches()) {
      durableEnds.put(entry.directory(), batch.lastOffset() + 1);
    }
  }

  @Override
  public void close() throws IOException {
    for (LogFile segment : segments.values()) {
      segment.close();
    }
  }
}
