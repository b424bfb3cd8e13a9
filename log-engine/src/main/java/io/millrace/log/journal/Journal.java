package io.millrace.log.journal;

import io.millrace.log.TopicPartitionId;
import io.millrace.log.storage.DiskWork;
import io.millrace.log.storage.LogStorage;
import io.millrace.log.storage.ParallelWork;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes small writes to many logs durable with one flush. It holds copies of bytes that were
 * appended to segments but not flushed there. After a crash, they are written again. It also
 * records the creation of logs.
 *
 * <p>It uses two files in turn. When one is full, its segments are flushed in the background, and
 * then it is emptied. Invariants:
 *
 * <ol>
 *   <li>An entry is dropped only after its write was flushed in the files of its log.
 *   <li>While a log has entries, its segments only grow or are deleted. Call {@link #release}
 *       before any other change.
 *   <li>Replaying a creation would recreate the first segment of its log. Call {@link
 *       #releaseCreation} before that is deleted.
 *   <li>After a failure, nothing is written any more, so the next start finds all entries.
 * </ol>
 *
 * <p>Thread-safe. The append loop calls {@link #tryAdd} and {@link #tryCommit}, which give up if
 * another thread is using the journal. Most other methods wait for that thread's I/O.
 */
public final class Journal implements Closeable {

  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

  /** For more bytes, the second copy costs more than a flush of the segment. */
  public static final int MAX_ENTRY_BYTES = 128 << 10;

  /** The size at which a file with {@link #MANY_LOGS} is emptied, if the limit allows that much. */
  private static final long MIN_SWITCH_BYTES = 32 << 20;

  private static final long SWITCH_BYTES_PER_LOG = 256 << 10;
  private static final int FEW_LOGS = 8;
  private static final int MANY_LOGS = 32;

  /** The journal then writes less than flushes of single files would add. */
  private static final double SHRINKING_SHARE = 0.5;

  /** The share of a file that may fill before the emptying of the other one makes progress. */
  private static final double HEAD_START = 0.25;

  /**
   * The creation of a log, or bytes that were appended to a segment. All bytes before them are
   * durable, and so is the name of the segment.
   */
  public interface Write {
    JournalEntry entry();

    /** Copies the bytes; false if they are no longer in memory, or the log is out of service. */
    boolean copyTo(ByteBuffer frame);

    /** Makes it durable without the journal. Any thread. */
    void flush() throws IOException;
  }

  /**
   * Recreates a log during replay, on any thread. The replay later flushes the log's records and
   * the root directory.
   */
  public interface Creator {
    void create(TopicPartitionId id) throws IOException;
  }

  /**
   * What a start has found in the journal, by the directory of the log.
   *
   * @param durableEnds all records before this offset are durable, so damage to them is not an
   *     incomplete write
   * @param failures the logs that must not be opened, with the reason
   */
  public record Replayed(Map<String, Long> durableEnds, Map<String, IOException> failures) {}

  /**
   * A file, and one write for each segment or creation that has entries in it, by log and base
   * offset.
   */
  private record Half(JournalFile file, Map<String, Map<Long, Write>> writes) {}

  /** A release that is flushing segments without the lock. */
  private static final class Release {
    final Set<String> writtenMeanwhile = new HashSet<>();
  }

  private final LogStorage storage;
  private final long fileBytes;
  private final Consumer<DiskWork> background;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile boolean stopped;
  private volatile boolean suspended;
  private volatile boolean paused;
  private volatile long maxFileBytes = Long.MAX_VALUE;
  private volatile boolean shrinking;

  /** How full the current file is, and how much of the other one's logs is flushed; 0 to 1. */
  private volatile double filledShare;

  private volatile double emptiedShare = 1;
  private final AtomicBoolean hasDeletedRecords = new AtomicBoolean();

  /**
   * The logs that have entries in either file of the journal. Changed under the lock, and a log
   * leaves only when its entries are durably gone. So a thread that does not find a log here needs
   * no lock.
   */
  private final Set<String> logsWithEntries = new ConcurrentSkipListSet<>();

  // Guarded by the lock.
  private final ArrayDeque<Half> halves = new ArrayDeque<>(); // the first gets new entries
  private final ByteBuffer frame = JournalFile.newFrame();
  private final FrameCompressor compressor = new FrameCompressor();
  private final List<Release> releases = new ArrayList<>();
  private boolean emptying;
  private int filesToErase;
  private boolean wasRunning;
  private @Nullable IOException failure;

  /**
   * @param bytes about how large both files may get together; with 0, no entry is accepted
   * @param background runs work later, on a thread that may wait for the disk
   */
  public Journal(LogStorage storage, long bytes, Consumer<DiskWork> background) {
    this.storage = storage;
    this.fileBytes = bytes / 2;
    this.background = background;
  }

  /**
   * Restores what the last run has left. Call it before a log is opened. If a log cannot be
   * restored, the journal keeps its entries for the next start and accepts no new ones.
   *
   * @param clean whether the last stop seems to have been clean. No entry counts then, unless both
   *     files contradict it
   */
  public Replayed open(boolean clean, Creator creator, ParallelWork parallel) throws IOException {
    try (JournalReplay replay = new JournalReplay(storage, creator, parallel)) {
      change(() -> {
        for (String name : List.of("journal.0", "journal.1")) {
          halves.add(new Half(new JournalFile(storage, name), new HashMap<>()));
          halves.getLast().file.open();
        }
        List<JournalFile> files = oldestFirst().stream().map(Half::file).toList();
        // The files take turns. Entries from an earlier turn may have lost their releases.
        if (files.get(0).generation() < files.get(1).generation() - 1) {
          files.get(0).discard();
        }
        wasRunning = files.stream().allMatch(file -> file.isRunning() && !file.wasDamaged());
        if (!clean || wasRunning) {
          replay.run(files);
          files.stream().filter(JournalFile::endsBadly).forEach(Journal::warnOfBadEnd);
        }
        if (replay.failures().isEmpty()) {
          resetFiles(true);
        } else {
          keepEntries(replay);
        }
        storage.syncDirectory("");
      });
      return new Replayed(replay.durableEnds(), replay.failures());
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** Whether {@link #open} found that a file, or a part of one, was missing. */
  public boolean wasDamaged() {
    return locked(() -> halves.stream().anyMatch(half -> half.file.wasDamaged()));
  }

  /** The paths of the files for which {@link #wasDamaged} holds. */
  public List<String> damagedFiles() {
    return locked(() ->
        halves.stream()
            .map(Half::file)
            .filter(JournalFile::wasDamaged)
            .map(JournalFile::path)
            .sorted()
            .toList());
  }

  /** Whether {@link #open} found proof that the last run had no clean stop. */
  public boolean wasRunning() {
    return locked(() -> wasRunning);
  }

  private static void warnOfBadEnd(JournalFile file) {
    LOG.warn(
        "ignoring the last write to the journal, which is incomplete or damaged. After a loss of"
            + " power this is normal, and its records were not acknowledged path={}",
        file.path());
  }

  private void keepEntries(JournalReplay replay) throws IOException {
    LOG.warn(
        "the journal is off until the next start, because it has records for logs that cannot be"
            + " restored; each log flushes its own files instead path={} logs={}",
        storage.describe(),
        replay.failures().keySet());
    suspended = true;
    Half newest = oldestFirst().get(1);
    use(newest);
    replay.failures().keySet().forEach(log -> newest.writes.put(log, Map.of()));
    logsWithEntries.addAll(replay.failures().keySet());
    writeReleases(replay.restored());
  }

  /**
   * Adds a write of at most {@link #MAX_ENTRY_BYTES} to the next {@link #commit}.
   *
   * @return false if the caller must flush the segment instead
   */
  // hot: LogBenchmark
  public boolean tryAdd(Write write) {
    JournalEntry entry = write.entry();
    if (suspended || paused || !lock.tryLock()) {
      return false;
    }
    try {
      if (isFull() || entry.bytesInFrame() > frame.remaining()) {
        return false;
      }
      int start = frame.position();
      entry.write(frame);
      if (!write.copyTo(frame)) {
        frame.position(start);
        return false;
      }
      halves
          .getFirst()
          .writes
          .computeIfAbsent(entry.directory(), this::beginEntries)
          .putIfAbsent(entry.segment(), write);
      for (int i = 0; i < releases.size(); i++) {
        releases.get(i).writtenMeanwhile.add(entry.directory());
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  private Map<Long, Write> beginEntries(String directory) {
    logsWithEntries.add(directory);
    return new HashMap<>(2);
  }

  /** Whether {@link #tryAdd} fails only for a moment. A {@link #commit} waits for that to pass. */
  public boolean isLocked() {
    return fileBytes > 0 && !suspended && !paused && lock.isLocked();
  }

  /**
   * Makes all added writes durable.
   *
   * @param compress whether to spend CPU time on writing fewer bytes
   */
  public void commit(boolean compress) throws IOException {
    change(() -> commitFrame(compress));
  }

  /** Whether compression has saved much of the present entries. Never waits. */
  public boolean isShrinking() {
    return shrinking;
  }

  /**
   * Whether commits should pause. With compression, they can fill one file before the other is
   * emptied, and then each small write needs its own flush. Never waits.
   */
  public boolean outrunsEmptying() {
    double emptied = emptiedShare;
    double filled = filledShare;
    boolean takesEntries = filled < 1 && !paused;
    return shrinking && takesEntries && filled > HEAD_START + (1 - HEAD_START) * emptied;
  }

  /** Commits without compression, or returns false at once if another thread uses the journal. */
  public boolean tryCommit() throws IOException {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      changeWithLock(() -> commitFrame(false));
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void commitFrame(boolean compress) throws IOException {
    if (compress && !JournalFile.isEmpty(frame)) {
      halves.getFirst().file.appendCompressed(frame, compressor);
      JournalFile.begin(frame);
    } else {
      writeFrame();
    }
    switchIfDue();
    JournalFile current = halves.getFirst().file;
    JournalFile other = halves.getLast().file;
    long saved = current.savedBytes() + other.savedBytes();
    shrinking = saved > SHRINKING_SHARE * (current.usedBytes() + other.usedBytes());
    filledShare = (double) current.usedBytes() / Math.max(1, fullBytes());
  }

  /** Flushes the segments of a log and cancels its entries. Returns at once if it has none. */
  public void release(String directory) throws IOException {
    release(List.of(directory));
  }

  /** Releases several logs with the same writes to the journal. */
  public void release(Collection<String> directories) throws IOException {
    noteDeletion();
    List<String> logs = directories.stream().filter(logsWithEntries::contains).toList();
    if (logs.isEmpty()) {
      return;
    }
    Release release = new Release();
    locked(() -> releases.add(release));
    try {
      for (String log : logs) {
        // Do most of the flushing without the lock, so that other logs can still commit.
        flush(writesOf(log));
      }
      change(() -> {
        for (String log : logs) {
          if (release.writtenMeanwhile.contains(log)) {
            flush(writesOf(log));
          }
        }
        writeFrame();
        writeReleases(logs);
        halves.forEach(half -> logs.forEach(half.writes::remove));
        logs.forEach(logsWithEntries::remove);
        switchIfDue();
      });
    } finally {
      locked(() -> releases.remove(release));
    }
  }

  private boolean hasEntries(String directory) {
    return halves.stream().anyMatch(half -> half.writes.containsKey(directory));
  }

  /**
   * As {@link #release}, but only if the journal has the creation of the log.
   *
   * @throws IOException also if this journal is stopped, because its successor may have one
   */
  public void releaseCreation(String directory) throws IOException {
    noteDeletion();
    checkRunning();
    if (writesOf(directory).stream()
        .anyMatch(write -> write.entry().segment() == JournalEntry.CREATION)) {
      release(directory);
    }
  }

  /** Notes that a log has removed records, of which the files may have copies. Never waits. */
  public void noteDeletion() {
    hasDeletedRecords.set(true);
  }

  /**
   * If records were removed since the last call, starts to empty and erase both files in turn.
   * Emptying alone leaves the bytes in place until they are overwritten.
   */
  public void eraseDeleted() throws IOException {
    if (!stopped && !suspended && fileBytes > 0 && hasDeletedRecords.getAndSet(false)) {
      change(() -> {
        filesToErase = halves.size();
        switchIfDue();
      });
    }
  }

  /** Twice, because with a damaged release, old entries would overwrite newer records. */
  private void writeReleases(Collection<String> directories) throws IOException {
    for (int copy = 0; copy < 2; copy++) {
      for (String directory : directories) {
        JournalEntry release = JournalEntry.release(directory);
        if (release.bytesInFrame() > frame.remaining()) {
          writeFrame();
        }
        release.write(frame);
      }
      writeFrame();
    }
  }

  /**
   * Empties both files at a clean stop, after all segments were flushed.
   *
   * @return false if the next start needs the journal
   */
  public boolean clear() throws IOException {
    if (suspended) {
      return false;
    }
    change(() -> {
      resetFiles(false);
      stop();
    });
    return true;
  }

  /**
   * Adapts the journal to its disk. Never waits.
   *
   * @param bytes about how large each file may get
   * @param pause whether {@link #tryAdd} refuses all entries
   */
  public void limit(long bytes, boolean pause) {
    maxFileBytes = bytes;
    paused = pause;
  }

  /** Rejects further writes. */
  public void stop() {
    stopped = true;
  }

  @Override
  public void close() throws IOException {
    stop();
    for (Half half : locked(() -> List.copyOf(halves))) {
      half.file.close();
    }
  }

  private boolean isFull() {
    return hasReached(fullBytes());
  }

  /** A file can grow further while the other one is being emptied. */
  private long fullBytes() {
    return Math.min(Math.min(fileBytes, maxFileBytes), 2 * switchBytes());
  }

  private boolean hasReached(long bytes) {
    return halves.getFirst().file.usedBytes() >= Math.min(fullBytes(), bytes);
  }

  /** Emptying a file flushes every log in it, so with more logs it happens later. */
  private long switchBytes() {
    return Math.max(
        Math.max(MIN_SWITCH_BYTES, fileBytes / 4),
        SWITCH_BYTES_PER_LOG * halves.getFirst().writes.size());
  }

  /**
   * A file with few logs is emptied early. That takes few flushes, and commits queue behind a
   * smaller burst of writes.
   */
  private boolean isDue() {
    int logs = Math.max(FEW_LOGS, Math.min(MANY_LOGS, halves.getFirst().writes.size()));
    return hasReached(switchBytes() / MANY_LOGS * logs);
  }

  private void writeFrame() throws IOException {
    if (!JournalFile.isEmpty(frame)) {
      halves.getFirst().file.append(frame);
      JournalFile.begin(frame);
    }
  }

  private void switchIfDue() throws IOException {
    if ((isDue() || filesToErase > 0) && !emptying && !suspended && fileBytes > 0) {
      writeFrame(); // its writes are registered with the current file
      emptying = true;
      emptiedShare = 0;
      filledShare = 0;
      Half full = halves.removeFirst();
      halves.addLast(full);
      background.accept(() -> empty(full));
    }
  }

  private void empty(Half full) throws IOException {
    if (stopped) {
      return;
    }
    List<Write> writes = locked(() -> writesIn(full));
    for (int i = 0; i < writes.size(); i++) {
      emptiedShare = (double) i / writes.size();
      writes.get(i).flush();
    }
    emptiedShare = 1;
    change(() -> reset(full, true));
    boolean erases = locked(() -> filesToErase > 0);
    // In steps, because commits to the other file wait for the lock.
    while (erases && locked(full.file::hasDroppedFrames)) {
      change(full.file::eraseSome);
      full.file.force();
    }
    change(() -> {
      filesToErase -= erases ? 1 : 0;
      emptying = false;
      switchIfDue();
    });
  }

  /** The older file first, because the newer one has releases for its entries. */
  private void resetFiles(boolean keepsRunning) throws IOException {
    for (Half half : oldestFirst()) {
      reset(half, keepsRunning);
      half.file.shrink();
    }
    use(oldestFirst().get(0));
  }

  private void use(Half half) {
    halves.remove(half);
    halves.addFirst(half);
  }

  private void reset(Half half, boolean keepsRunning) throws IOException {
    half.file.reset(oldestFirst().get(1).file.generation() + 1, keepsRunning);
    half.writes.clear();
    logsWithEntries.removeIf(log -> !hasEntries(log));
  }

  private List<Half> oldestFirst() {
    return halves.stream()
        .sorted(Comparator.comparingLong(half -> half.file.generation()))
        .toList();
  }

  private List<Write> writesOf(String directory) {
    return locked(() ->
        halves.stream()
            .flatMap(half -> half.writes.getOrDefault(directory, Map.of()).values().stream())
            .toList());
  }

  private static List<Write> writesIn(Half half) {
    return half.writes.values().stream().flatMap(log -> log.values().stream()).toList();
  }

  private static void flush(List<Write> writes) throws IOException {
    for (Write write : writes) {
      write.flush();
    }
  }

  private <T> T locked(Supplier<T> read) {
    lock.lock();
    try {
      return read.get();
    } finally {
      lock.unlock();
    }
  }

  private void checkRunning() throws IOException {
    if (stopped) {
      throw new IOException("the journal of " + storage.describe() + " is closed");
    }
  }

  private void change(DiskWork work) throws IOException {
    lock.lock();
    try {
      changeWithLock(work);
    } finally {
      lock.unlock();
    }
  }

  private void changeWithLock(DiskWork work) throws IOException {
    try {
      if (failure != null) {
        throw failure; // rethrown as is, so that a full disk is still recognized
      }
      checkRunning();
      work.run();
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }
}
