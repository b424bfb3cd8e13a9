package io.millrace.log.directory;

import io.millrace.log.partition.LogRecovery;
import io.millrace.log.partition.PartitionMetadata;
import io.millrace.log.partition.SegmentedLog;
import io.millrace.log.storage.LogStorage;
import java.io.IOException;

/**
 * Looks for a second log of a replica on a disk that is too full to be opened. {@link
 * DuplicateLogs} can compare the two only later, and the outdated log must not lead meanwhile.
 */
final class UnreadTwin {
  private UnreadTwin() {}

  /** Whether the disk has a log of the same replica that is not known to be older. */
  static boolean mayBeAhead(LogStorage disk, SegmentedLog log) {
    String name = log.directory();
    try {
      if (!disk.isDirectory(name)
          || !log.id().equals(PartitionMetadata.read(disk, name))
          || LogCatalog.isCopy(disk, name)) {
        return false;
      }
      int epoch = LogRecovery.flushedEpoch(disk, name);
      return epoch < 0 || epoch >= log.latestEpoch();
    } catch (IOException e) {
      return false; // a failed disk must not stop the logs of the others
    }
  }
}
