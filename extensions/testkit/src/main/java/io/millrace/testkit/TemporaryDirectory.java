package io.millrace.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A new directory in {@code java.io.tmpdir}. */
final class TemporaryDirectory {
  private final Path path;

  TemporaryDirectory() {
    try {
      path = Files.createTempDirectory("millrace-");
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot create a directory in java.io.tmpdir=" + System.getProperty("java.io.tmpdir"), e);
    }
  }

  Path path() {
    return path;
  }

  /** Deletes it with its content, unless it is gone. */
  void delete() {
    if (!Files.exists(path)) {
      return;
    }
    try (Stream<Path> all = Files.walk(path)) {
      for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + path, e);
    }
  }
}
