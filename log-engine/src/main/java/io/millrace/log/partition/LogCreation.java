package io.millrace.log.partition;

import io.millrace.log.TopicPartitionId;
import io.millrace.log.journal.Journal;
import io.millrace.log.journal.JournalEntry;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.storage.AtomicFile;
import io.millrace.log.storage.LogStorage;
import io.millrace.log.storage.TooManyOpenFilesException;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The directory and files of a new log, as an entry of the journal. With it, the first records of a
 * log need no flush of their own. The entry has only the topic id: if the file of the leader epochs
 * is missing, recovery reads them from the batches. See docs/design/log.md.
 *
 * <p>Invariant: it is flushed before any later version of the epochs file, and before the log
 * relies on a flush of its own.
 *
 * <p>Thread-safe.
 */
public final class LogCreation implements Journal.Write {

  private final LogState state;
  private final byte[] epochs;
  private boolean isFlushed;

  /** The kernel reports a lost write only once. */
  private @Nullable IOException failure;

  /** On the append loop, when the first records were appended. */
  LogCreation(LogState state) {
    this.state = state;
    this.epochs = state.epochs.encode();
  }

  @Override
  public JournalEntry entry() {
    return JournalEntry.creation(state.directory());
  }

  @Override
  public boolean copyTo(ByteBuffer frame) {
    Uuid topicId = state.id.topicId();
    frame.putLong(topicId.mostSignificantBits()).putLong(topicId.leastSignificantBits());
    return !state.isOffline();
  }

  @Override
  public synchronized void flush() throws IOException {
    if (failure != null) {
      throw failure;
    }
    try {
      if (!isFlushed) {
        flushFiles();
        isFlushed = true;
      }
    } catch (IOException e) {
      failure = e instanceof TooManyOpenFilesException ? null : e;
      throw e;
    }
  }

  private void flushFiles() throws IOException {
    try {
      if (!state.deleted) {
        String path = AtomicFile.join(state.directory(), FlushUnit.EPOCHS_FILE);
        // First, because a start takes a log with epochs but no topic id for damaged.
        PartitionMetadata.force(state.storage, state.directory());
        AtomicFile.writeUnsynced(state.storage, path, epochs);
        state.storage.syncDirectory(state.directory());
      }
    } catch (IOException e) {
      if (!state.deleted) { // otherwise the directory has another name
        throw e;
      }
    }
    state.storage.syncDirectory("");
  }

  /**
   * Creates the files of a new log that a crash lost. The caller flushes the segment and the root
   * directory.
   */
  public static void restore(LogStorage storage, TopicPartitionId id) throws IOException {
    String directory = id.directoryName();
    storage.createDirectory(directory);
    PartitionMetadata.write(storage, id);
    String first = AtomicFile.join(directory, SegmentFiles.name(0, SegmentFiles.LOG));
    storage.open(first, true).close();
    PartitionMetadata.force(storage, directory);
    storage.syncDirectory(directory);
  }
}
