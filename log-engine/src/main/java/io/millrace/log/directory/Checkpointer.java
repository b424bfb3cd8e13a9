package io.millrace.log.directory;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.log.TopicPartitionId;
import io.millrace.log.partition.OffsetsCheckpoint;
import io.millrace.log.partition.SegmentedLog;
import io.millrace.log.storage.LogStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the entries for the {@link OffsetsCheckpoint} of a directory: the offsets of each log,
 * and the former entries of logs that could not be opened.
 *
 * <p>Gathering runs on the append loop. Writing blocks on the disk.
 */
@ConfinedTo("the append loop, except for writing and for the entries of unopened logs")
final class Checkpointer {

  /** A checkpoint to write; one with a higher sequence is newer. */
  record Checkpoint(long sequence, List<OffsetsCheckpoint.Entry> entries) {}

  private final OffsetsCheckpoint file;
  private long sequence;
  private List<OffsetsCheckpoint.Entry> last = List.of();

  /** The former entries of logs that could not be opened, by directory name; any thread. */
  private final Map<String, OffsetsCheckpoint.Entry> ofUnopened = new ConcurrentHashMap<>();

  Checkpointer(LogStorage storage) {
    this.file = new OffsetsCheckpoint(storage);
  }

  // ---- any thread

  /**
   * Keeps the entry of a log that could not be opened. Without it, the next start would take the
   * damage for an incomplete write and truncate the log there.
   */
  void remember(OffsetsCheckpoint.Entry unopened) {
    ofUnopened.put(unopened.id().directoryName(), unopened);
  }

  /** Removes the entry of an unopened log, because another log has its name now. */
  void forget(String directoryName) {
    ofUnopened.remove(directoryName);
  }

  boolean hasUnopened() {
    return !ofUnopened.isEmpty();
  }

  /** Writes the checkpoint, unless a newer one was already written. Blocking. */
  void write(Checkpoint checkpoint) throws IOException {
    file.write(checkpoint.sequence(), checkpoint.entries());
  }

  /** Adds one entry to the checkpoint on disk. Blocking. */
  void writeEntry(OffsetsCheckpoint.Entry entry) throws IOException {
    file.add(entry);
  }

  /** The log start in the last checkpoint that this process wrote; -1 if it has none. */
  long storedStart(TopicPartitionId id) {
    return file.writtenStart(id);
  }

  // ---- append loop

  /**
   * @param copies unfinished copies. Their entries have only the log start, so a deleted copy is
   *     not reported as a missing log
   */
  Checkpoint gather(Collection<SegmentedLog> logs, Collection<SegmentedLog> copies) {
    Map<String, OffsetsCheckpoint.Entry> byName = new LinkedHashMap<>();
    // Copies first: one that is being completed joins the logs before it leaves the copies.
    copies.forEach(copy -> byName.put(copy.directory(), copy.checkpointEntryAsCopy()));
    logs.forEach(log -> byName.put(log.directory(), log.checkpointEntry()));
    List<OffsetsCheckpoint.Entry> entries = new ArrayList<>(byName.values());
    entries.addAll(ofUnopened.values());
    last = entries;
    return new Checkpoint(++sequence, entries);
  }

  /** Null if nothing has changed since the last one. */
  @Nullable Checkpoint gatherIfChanged(
      Collection<SegmentedLog> logs, Collection<SegmentedLog> copies) {
    List<OffsetsCheckpoint.Entry> before = last;
    Checkpoint now = gather(logs, copies);
    return now.entries().equals(before) ? null : now;
  }
}
