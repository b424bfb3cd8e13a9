package io.millrace.simulation;

import io.millrace.log.storage.AtomicFile;
import io.millrace.log.storage.LogFile;
import io.millrace.log.storage.LogStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A copy of a directory of a disk, as of one moment. */
final class Backup {
  private final LogStorage disk;
  private final String root;

  /** By path, each directory before its content. A directory has no bytes. */
  private final Map<String, byte @Nullable []> files = new LinkedHashMap<>();

  /**
   * @param root empty for the whole disk
   */
  Backup(LogStorage disk, String root) {
    this.disk = disk;
    this.root = root;
    try {
      copy(root);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void copy(String directory) throws IOException {
    for (String name : disk.list(directory)) {
      String path = AtomicFile.join(directory, name);
      files.put(path, disk.isDirectory(path) ? null : AtomicFile.read(disk, path));
      if (disk.isDirectory(path)) {
        copy(path);
      }
    }
  }

  /** The files by path, to read or change. A directory has no bytes. */
  Map<String, byte @Nullable []> files() {
    return files;
  }

  /** Whether any file has a record with this short key. */
  boolean hasKey(String key) {
    String withLength = (char) (2 * key.length()) + key; // a zigzag varint of one byte
    return files.values().stream()
        .filter(Objects::nonNull)
        .anyMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(withLength));
  }

  /** Replaces the directory's content durably. Its node must not run. */
  void restore() {
    try {
      for (String name : disk.list(root)) {
        disk.delete(AtomicFile.join(root, name));
      }
      for (var file : files.entrySet()) {
        put(file.getKey(), file.getValue());
      }
      disk.syncDirectory(root);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void put(String path, byte @Nullable [] bytes) throws IOException {
    if (bytes == null) {
      disk.createDirectory(path);
    } else {
      try (LogFile file = disk.open(path, true)) {
        file.write(ByteBuffer.wrap(bytes), 0);
        file.force();
      }
    }
    disk.syncDirectory(path.substring(0, Math.max(0, path.lastIndexOf('/'))));
  }
}
