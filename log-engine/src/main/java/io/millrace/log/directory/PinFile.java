package io.millrace.log.directory;

import io.millrace.log.LogStorageException;
import io.millrace.log.TopicPartitionId;
import io.millrace.log.storage.AtomicFile;
import io.millrace.log.storage.LogStorage;
import java.io.IOException;

/**
 * An empty file in the directory of a log, which says that an operator has chosen the log's disk.
 */
final class PinFile {
  /** With any other form of name, earlier releases would take the log for foreign files. */
  private static final String NAME = "00000000000000000000.pinned";

  private PinFile() {}

  static void create(LogStorage storage, TopicPartitionId id) {
    try {
      storage.open(pathOf(id), true).close();
      storage.syncDirectory(id.directoryName());
    } catch (IOException e) {
      throw new LogStorageException(
          "cannot create " + storage.describe() + "/" + pathOf(id) + ": " + e.getMessage(), e);
    }
  }

  /** Also true if the disk cannot tell. */
  static boolean mayExist(LogStorage storage, TopicPartitionId id) {
    try {
      return storage.exists(pathOf(id));
    } catch (IOException e) {
      return true;
    }
  }

  private static String pathOf(TopicPartitionId id) {
    return AtomicFile.join(id.directoryName(), NAME);
  }
}
