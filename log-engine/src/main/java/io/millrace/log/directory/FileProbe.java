package io.millrace.log.directory;

import io.millrace.log.storage.AtomicFile;
import io.millrace.log.storage.DiskFullException;
import io.millrace.log.storage.LogStorage;
import java.io.IOException;

/** Finds out whether a disk takes new files. Java cannot ask for the number of free inodes. */
final class FileProbe {
  static final String DIRECTORY = "file-probe.tmp";

  /** One inode is enough to open a directory, which would then fail at its next segment. */
  private static final int FILES = 32;

  private FileProbe() {}

  /** Creates empty files and deletes them again. Waits for the disk. */
  static boolean canCreateFiles(LogStorage storage) throws IOException {
    try {
      storage.createDirectory(DIRECTORY);
      for (int i = 0; i < FILES; i++) {
        storage.open(AtomicFile.join(DIRECTORY, Integer.toString(i)), true).close();
      }
      return true;
    } catch (DiskFullException e) {
      return false;
    } finally {
      storage.delete(DIRECTORY);
    }
  }
}
