package io.millrace.log.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The current paths of the files in a {@link FileCache}. Thread-safe.
 *
 * <p>Invariant: a file is opened, renamed or deleted only under the lock of its path. So a channel
 * never opens another file that has taken its name.
 */
final class FileNames {

  /** Striped locks. There are many, so that a slow rename in one log seldom delays another log. */
  private final Object[] locks = new Object[1_024];

  /** Guarded by this. */
  private final TreeMap<String, List<CachedChannel>> byPath = new TreeMap<>();

  FileNames() {
    Arrays.setAll(locks, i -> new Object());
  }

  /** All paths in the directory of a log share a lock. */
  Object lockOf(String path) {
    return locks[lockIndex(path)];
  }

  private int lockIndex(String path) {
    int slash = path.indexOf('/');
    return Math.floorMod((slash < 0 ? path : path.substring(0, slash)).hashCode(), locks.length);
  }

  void withLocksOf(String one, String other, DiskWork work) throws IOException {
    synchronized (locks[Math.min(lockIndex(one), lockIndex(other))]) {
      synchronized (locks[Math.max(lockIndex(one), lockIndex(other))]) {
        work.run();
      }
    }
  }

  /** The channels of a file, or of all files below a directory. */
  synchronized List<CachedChannel> at(String path) {
    List<CachedChannel> found = new ArrayList<>(byPath.getOrDefault(path, List.of()));
    byPath.subMap(path + '/', path + (char) ('/' + 1)).values().forEach(found::addAll);
    return found;
  }

  synchronized void renamed(String from, String to) {
    for (CachedChannel file : at(from)) {
      set(file, to + String.valueOf(file.path).substring(from.length()));
    }
  }

  synchronized void set(CachedChannel file, @Nullable String path) {
    String former = file.path;
    if (former != null) {
      byPath.computeIfPresent(
          former,
          (unused, files) -> {
            files.remove(file);
            return files.isEmpty() ? null : files;
          });
    }
    file.path = path;
    if (path != null) {
      byPath.computeIfAbsent(path, unused -> new ArrayList<>(1)).add(file);
    }
  }
}
