package io.millrace.log;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The logs of one node: opens and recovers them, makes and deletes them, flushes, checkpoints and
 * retains them, and takes a failed directory out of service.
 *
 * <p>Thread-safe. A directory that fails goes offline: its logs answer {@code KAFKA_STORAGE_ERROR}
 * for good, a flush that failed is never tried again, the other directories go on. One that was
 * full may be opened again ({@link #reopen}), after any other failure it takes a new start.
 */
public interface LogManager {

  /** The log of a partition, whatever its topic id; null when there is none here. */
  @Nullable PartitionLog log(String topic, int partition);

  /** All logs, offline ones too; a snapshot. */
  Collection<PartitionLog> logs();

  /**
   * The log of a partition, made when it is missing in the online directory that has the fewest. A
   * log that belongs to an earlier incarnation of the topic (another topic id) is set aside for
   * deletion first. Touches the disk briefly; any thread.
   *
   * @param isNew whether the replica cannot have been here before. Otherwise no log is created
   *     while a directory is missing, because the records may be there
   * @throws LogStorageException when no directory is online, or the log's own failed
   */
  PartitionLog getOrCreate(TopicPartitionId id, LogConfig config, boolean isNew);

  /** {@link #getOrCreate(TopicPartitionId, LogConfig, boolean)} for a replica that may be new. */
  default PartitionLog getOrCreate(TopicPartitionId id, LogConfig config) {
    return getOrCreate(id, config, true);
  }

  /**
   * Damaged logs that are out of service, with what is damaged: those found at start, and those
   * that {@link PartitionLog#takeOutOfService} ended.
   */
  Map<TopicPartitionId, String> damagedLogs();

  /**
   * Forgets logs that were missing at start and belong to no replica of this broker any more: they
   * were deleted right before a crash. Any thread.
   *
   * @param replicas all that this broker has
   */
  void forgetMissingLogs(Set<TopicPartitionId> replicas);

  /**
   * Whether no log is lost with a missing directory. False until {@link #forgetMissingLogs} was
   * called, which comes after the first replicas were opened. Any thread.
   */
  boolean hasAllLogs();

  /**
   * Rebuilds a damaged log from its segments before the damage, if there are any. It then lacks
   * what the replica once acknowledged: the cluster must not rely on this replica any more. Blocks
   * on the disk; any thread.
   *
   * @throws LogStorageException when the log is not among {@link #damagedLogs}, or the disk fails
   */
  PartitionLog rebuild(TopicPartitionId id, LogConfig config);

  /**
   * Takes a log back into service that {@link PartitionLog#takeOutOfService} ended, damaged as it
   * is. Blocks on the disk; any thread.
   *
   * @return null when its end is missing, so it cannot go on; or when there is no such log
   * @throws LogStorageException when it cannot be opened
   */
  @Nullable PartitionLog resume(TopicPartitionId id, LogConfig config);

  /**
   * Deletes a log: it leaves {@link #logs()} and its name on disk when the future completes, its
   * bytes after {@code file.delete.delay.ms}. Does nothing when there is no log of that topic id.
   */
  CompletableFuture<Void> delete(TopicPartitionId id);

  /**
   * Makes an empty log for a copy of a replica in another directory. It is not among {@link
   * #logs()}, and the next start deletes it unless {@link #replaceByCopy} was called. Blocks on the
   * disk; any thread.
   *
   * @param directory the root of a directory in service
   * @throws LogStorageException if there is a copy already, or the directory is not in service
   */
  PartitionLog createCopy(TopicPartitionId id, String directory, LogConfig config);

  /**
   * Puts a copy in the place of the log, and deletes that. Nothing may use the log any more. Blocks
   * on the disk; any thread.
   *
   * @param replaced called when the copy is in its place and the log is not deleted yet
   * @throws LogStorageException if the disk fails. The copy is still one then
   */
  void replaceByCopy(TopicPartitionId id, Runnable replaced);

  /** Deletes a copy; does nothing without one. Any thread. */
  void deleteCopy(TopicPartitionId id);

  /** Every directory with what is in it; asks the file systems. */
  List<DirectoryStatus> directories();

  /**
   * Opens a directory again that was full, as a start does: recovers its logs from what is on disk.
   * They come back as other {@link PartitionLog}s; the ones before stay offline. Completes when it
   * is in service, exceptionally when it is not: what was wrong, or still is, can be tried again
   * later. Any thread; the work is done on the first flush loop.
   */
  CompletableFuture<Void> reopen(String path);

  /** Roots of the directories in service. */
  List<String> onlineDirectories();

  /** Roots of the directories that failed. */
  List<String> offlineDirectories();

  /**
   * Adds a listener that gets root and reason when a directory goes offline; called on the
   * directory's append loop.
   */
  void onDirectoryOffline(BiConsumer<String, String> listener);

  /** How compaction is doing. */
  CleanerStats cleanerStats();

  /** How far the background check for damaged data is, of all directories in service. */
  ScrubStats scrubStats();

  /** Applies retention to every log now, beside the schedule. */
  CompletableFuture<Void> retain();

  /**
   * Flushes everything, writes the marks that make the next start quick, closes all files. The
   * loops stay the caller's.
   */
  CompletableFuture<Void> shutdown();

  /**
   * Drops everything as a killed process does: nothing is flushed or marked, memory is given back.
   * For simulations, on the thread that runs the loops.
   */
  void abandon();
}
