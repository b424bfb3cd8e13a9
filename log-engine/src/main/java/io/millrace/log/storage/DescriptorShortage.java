package io.millrace.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a lack of file descriptors. Java reports no error number, and the text differs by
 * locale and C library. So this class checks whether a file that is on no disk fails to open for
 * the same reason. Thread-safe.
 */
final class DescriptorShortage {
  static final DescriptorShortage OF_PROCESS =
      new DescriptorShortage(() -> FileChannel.open(Path.of("/dev/null")));

  /** More than one, because other threads may have closed some since the failure. */
  private static final int PROBES = 64;

  interface Probe {
    Closeable open() throws IOException;
  }

  private final Probe probe;

  /** Remembered, because a shortage can end before the probe. At first, the most common text. */
  private volatile String knownReason = "Too many open files";

  DescriptorShortage(Probe probe) {
    this.probe = probe;
  }

  boolean caused(IOException failure) {
    String reason = reasonOf(failure);
    if (reason == null) {
      return false;
    }
    if (reason.startsWith(knownReason)) {
      return true;
    }
    if (!reason.equals(failureToOpen(PROBES))) {
      return false;
    }
    knownReason = reason;
    return true;
  }

  @SuppressWarnings("try") // the descriptor is only held
  private @Nullable String failureToOpen(int count) {
    try (Closeable unused = probe.open()) {
      return count == 1 ? null : failureToOpen(count - 1);
    } catch (IOException e) {
      return reasonOf(e);
    }
  }

  private static @Nullable String reasonOf(IOException failure) {
    return failure instanceof FileSystemException known ? known.getReason() : null;
  }
}
