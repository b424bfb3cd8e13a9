package io.millrace.log.storage;

import io.millrace.api.Internal;
import java.io.IOException;

/** Keeps files that only save time from taking the last space of a disk. */
@Internal
public final class FreeSpace {

  /** Left for records, and for the files that a directory needs to open. */
  private static final long RESERVED_BYTES = 64L << 20;

  private FreeSpace() {}

  /** Whether a few megabytes may be used for such files. False if the free space is unknown. */
  public static boolean allowsOptionalFiles(LogStorage storage) {
    try {
      return storage.usableBytes() > RESERVED_BYTES;
    } catch (IOException e) {
      return false;
    }
  }
}
