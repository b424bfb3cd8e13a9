package io.millrace.log.directory;

import io.millrace.concurrent.HeapBudget;
import io.millrace.log.EpochEnd;
import io.millrace.log.LogConfig;
import io.millrace.log.LogStorageException;
import io.millrace.log.TopicPartitionId;
import io.millrace.log.partition.LogRecovery;
import io.millrace.log.partition.PartitionMetadata;
import io.millrace.log.storage.LogStorage;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link KeptLog}s of a directory. Any thread. */
final class KeptLogs {
  private static final Logger LOG = LoggerFactory.getLogger(KeptLogs.class);

  /**
   * @param closed completes when the last readers have had their time
   */
  private record Entry(KeptLog log, CompletableFuture<Void> closed) {}

  private final Map<KeptLog.Key, Entry> entries = new ConcurrentHashMap<>();
  private final LogStorage storage;
  private final FlushLoopWork disk;
  private final FileShrinker shrinker;

  KeptLogs(LogStorage storage, FlushLoopWork disk, FileShrinker shrinker) {
    this.storage = storage;
    this.disk = disk;
    this.shrinker = shrinker;
  }

  /** Adds those that a start finds in the directory. */
  void findAmong(List<String> names) {
    for (String name : names) {
      KeptLog log = KeptLog.parse(name);
      if (log != null) {
        add(log, CompletableFuture.completedFuture(null));
      }
    }
  }

  void add(KeptLog log, CompletableFuture<Void> closed) {
    entries.put(log.key(), new Entry(log, closed));
  }

  @Nullable KeptLog get(TopicPartitionId id) {
    Entry entry = entries.get(KeptLog.Key.of(id));
    return entry == null ? null : entry.log;
  }

  /** Gives the directory the name of a log again, durably. */
  void moveBack(KeptLog log, TopicPartitionId id) throws IOException {
    storage.rename(log.directory(), id.directoryName());
    entries.remove(log.key());
    if (!id.equals(PartitionMetadata.read(storage, id.directoryName()))) {
      PartitionMetadata.restore(storage, id); // the power failed before the log's first flush
    }
    storage.syncDirectory("");
  }

  /** See {@link io.millrace.log.LogManager#keptEnds}. */
  Map<TopicPartitionId, EpochEnd> ends(HeapBudget producers, long nowMs) {
    Map<TopicPartitionId, EpochEnd> ends = new HashMap<>();
    for (Entry entry : entries.values()) {
      KeptLog log = entry.log;
      var id = new TopicPartitionId(log.key().topicId(), "deleted", log.key().partition());
      try {
        var recovery =
            new LogRecovery(
                storage, log.directory(), id, LogConfig.DEFAULT, false, log.entry(id), 0, nowMs);
        ends.put(id, recovery.findEnd(producers));
      } catch (IOException e) {
        LOG.warn(
            "cannot read the log of a deleted topic path={}/{}",
            storage.describe(),
            log.directory(),
            e);
        ends.put(id, EpochEnd.UNKNOWN);
      }
    }
    return ends;
  }

  /** Durably gives the directory a name that is never deleted, if this log is kept here. */
  void setAside(TopicPartitionId id) {
    KeptLog log = get(id);
    if (log == null) {
      return;
    }
    try {
      storage.rename(log.directory(), DirectoryOpener.strayName(storage, id));
      entries.remove(log.key());
      storage.syncDirectory("");
    } catch (IOException e) {
      disk.failed(e);
      throw new LogStorageException(
          "cannot set log " + log.directory() + " aside: " + e.getMessage(), e);
    }
  }

  /** Removes the files of these partitions in the background. */
  void erase(BiPredicate<Uuid, Integer> obsolete) {
    entries.forEach(
        (key, entry) -> {
          if (obsolete.test(key.topicId(), key.partition()) && entries.remove(key, entry)) {
            entry.closed.thenRun(() -> disk.run(() -> erase(entry.log.directory())));
          }
        });
  }

  private void erase(String directory) {
    LOG.info("erasing the log of a deleted topic path={}/{}", storage.describe(), directory);
    shrinker.shrinkLog(directory, () -> disk.run(() -> storage.delete(directory)));
  }
}
