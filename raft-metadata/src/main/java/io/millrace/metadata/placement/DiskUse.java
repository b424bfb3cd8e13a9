package io.millrace.metadata.placement;

import io.millrace.api.Internal;

/**
 * How much of the space that is available to logs they take. Other files count as neither used nor
 * available, so a few logs on a large disk that other programs have nearly filled use little.
 *
 * @param logBytes the size of the logs
 * @param freeBytes the free space of their file systems
 */
@Internal
public record DiskUse(long logBytes, long freeBytes) {

  public long capacity() {
    return logBytes + freeBytes;
  }

  /** From 0 to 100, rounded down. */
  public int percent() {
    return capacity() <= 0 ? 0 : (int) (100.0 * logBytes / capacity());
  }

  /** The size of the logs at this percentage. */
  public long bytesAt(int percent) {
    return (long) (capacity() / 100.0 * percent);
  }
}
