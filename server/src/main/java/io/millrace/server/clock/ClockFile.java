package io.millrace.server.clock;

import io.millrace.storage.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last trusted time, in each data directory. A start compares the clock with it. Blocking. */
record ClockFile(List<Path> directories) {
  static final String NAME = "last-trusted-time";

  private static final Logger LOG = LoggerFactory.getLogger(ClockFile.class);
  private static final String JUMPED = " jumped";
  private static final int MAX_BYTES = 100;

  /** The latest time in any directory. Files that cannot be read are ignored. */
  Optional<CheckedClock.Memory> read() {
    return directories.stream()
        .flatMap(directory -> read(directory.resolve(NAME)).stream())
        .max(Comparator.comparingLong(CheckedClock.Memory::trustedMs));
  }

  private static Optional<CheckedClock.Memory> read(Path file) {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8).strip();
      long time = Instant.parse(text.replace(JUMPED, "")).toEpochMilli();
      return Optional.of(new CheckedClock.Memory(time, text.endsWith(JUMPED)));
    } catch (IOException | DateTimeException | ArithmeticException e) {
      LOG.warn("ignoring a damaged or unreadable file, which will be replaced path={}", file);
      return Optional.empty();
    }
  }

  void write(CheckedClock.Memory memory) {
    String text = Instant.ofEpochMilli(memory.trustedMs()) + (memory.jumped() ? JUMPED : "") + "\n";
    for (Path directory : directories) {
      try {
        DurableFiles.replace(directory.resolve(NAME), text.getBytes(StandardCharsets.UTF_8));
      } catch (IOException e) { // an older time only makes the next start more careful
        LOG.debug("cannot store the time path={}", directory, e);
      }
    }
  }
}
