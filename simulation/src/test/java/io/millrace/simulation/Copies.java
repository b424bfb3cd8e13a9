package io.millrace.simulation;

import io.millrace.log.TopicPartitionId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Finds the copies of records in the bytes of all disks and of the object store. */
final class Copies {
  private final BatchFinder batches = new BatchFinder();
  private final Map<Integer, List<DiskRecords>> disks = new TreeMap<>();
  private final Optional<SimulatedStore> store;
  private BiConsumer<String, Set<String>> onErased = (path, keys) -> {};

  /**
   * For each object, the records whose local segment a broker has removed. Other records may be in
   * an upload that was never committed, and removing that is like removing a torn write.
   */
  private final Map<String, Set<String>> reliedOn = new HashMap<>();

  Copies(List<Machine> machines, Optional<SimulatedStore> store) {
    this.store = store;
    for (Machine machine : machines) {
      disks.put(
          machine.node.id,
          machine.node.disks().stream()
              .map(disk -> new DiskRecords(disk, batches, this::fileErased))
              .toList());
    }
    store.ifPresent(objects -> objects.onErased(this::objectErased));
  }

  /** The listener gets the path and the keys of each file or object that a broker erases. */
  void onErased(BiConsumer<String, Set<String>> listener) {
    onErased = listener;
  }

  private void fileErased(DiskRecords disk, String path, Set<String> keys, boolean isWholeLog) {
    if (!isWholeLog && store.isPresent()) { // a move relies on the new replica instead
      Set<String> gone = new HashSet<>(keys);
      // A truncation relies on the copy that it has set aside.
      disk.inSegments(
          false,
          keys::contains,
          (key, file) -> {
            if (file.contains("/stray.")) {
              gone.remove(key);
            }
          });
      // The copy of an unfinished move relies on its original.
      otherDisksBeside(disk).forEach(other -> gone.removeAll(other.outsideUnfinishedCopies(gone)));
      inStore(
          gone::contains,
          (key, name) -> reliedOn.computeIfAbsent(name, any -> new HashSet<>()).add(key));
    }
    onErased.accept(path, keys);
  }

  private List<DiskRecords> otherDisksBeside(DiskRecords disk) {
    return disks.values().stream()
        .filter(own -> own.contains(disk))
        .flatMap(List::stream)
        .filter(other -> !other.equals(disk))
        .toList();
  }

  private void objectErased(String name, byte[] bytes) {
    Set<String> keys = keysIn(List.of(bytes));
    keys.retainAll(reliedOn.getOrDefault(name, Set.of()));
    onErased.accept(name, keys);
  }

  Set<String> keysIn(List<byte[]> files) {
    Set<String> keys = new HashSet<>();
    files.forEach(bytes -> batches.find(bytes, key -> true, (key, at) -> keys.add(key)));
    return keys;
  }

  boolean isDurableOn(int broker, String key) {
    List<DiskRecords> own = Objects.requireNonNull(disks.get(broker));
    // Most new records are in a journal, which is quicker to search.
    return own.stream().anyMatch(disk -> !disk.inJournal(Set.of(key)).isEmpty())
        || own.stream().anyMatch(disk -> !disk.durable(Set.of(key)).isEmpty());
  }

  /** Those of the keys whose records have no durable copy anywhere. */
  Set<String> withoutCopy(Collection<String> keys) {
    Set<String> left = new TreeSet<>(keys);
    if (!left.isEmpty()) {
      inStore(left::contains, (key, name) -> left.remove(key));
    }
    for (List<DiskRecords> own : disks.values()) {
      for (DiskRecords disk : own) {
        if (!left.isEmpty()) {
          left.removeAll(disk.durable(left));
        }
      }
    }
    return left;
  }

  /** A file with the record, for each of the keys that a segment with such a path has. */
  Map<String, String> locate(Set<String> keys, Predicate<String> paths) {
    Map<String, String> files = new TreeMap<>();
    for (List<DiskRecords> own : disks.values()) {
      for (DiskRecords disk : own) {
        disk.inSegments(
            false,
            keys::contains,
            (key, path) -> {
              if (paths.test(path)) {
                files.put(key, path);
              }
            });
      }
    }
    return files;
  }

  /**
   * A log that starts after some records has erased them, even if its first segment still has their
   * bytes. That is allowed while a log that was set aside has them, and the bytes then stop
   * counting as a copy.
   */
  void ignoreRemnants(int broker, TopicPartitionId log, Set<String> keys) {
    if (!keys.isEmpty()) {
      Set<String> aside = locate(keys, path -> path.contains("/stray.")).keySet();
      Objects.requireNonNull(disks.get(broker)).forEach(disk -> disk.ignore(log, aside));
    }
  }

  private void inStore(Predicate<String> wanted, BiConsumer<String, String> found) {
    store.ifPresent(
        objects ->
            objects.inspect(
                (name, bytes) ->
                    batches.find(bytes, wanted, (key, at) -> found.accept(key, name))));
  }
}
