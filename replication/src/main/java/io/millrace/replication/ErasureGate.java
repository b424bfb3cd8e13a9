package io.millrace.replication;

import io.millrace.api.Internal;
import io.millrace.concurrent.BrokenInvariantException;
import io.millrace.concurrent.TaskFailures;
import io.millrace.log.LogManager;
import io.millrace.log.PartitionLog;
import io.millrace.log.TopicPartitionId;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.protocol.Uuid;
import io.millrace.store.ListedObject;
import io.millrace.store.ObjectStore;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only way to erase a whole log, or all objects of a topic. It demands a recorded purge of the
 * topic id, or a completed move. That the metadata do not know a topic proves nothing, because they
 * may have gone back in time. Committed records that a replica must give up are set aside first.
 * {@code ErasureRulesTest} keeps all other code from erasing.
 */
@Internal
public final class ErasureGate {
  private static final Logger LOG = LoggerFactory.getLogger(ErasureGate.class);

  private final MetadataImage image;

  /**
   * @param image the evidence
   */
  public ErasureGate(MetadataImage image) {
    this.image = image;
  }

  /** Erases the logs of purged topics that are out of service already. */
  void eraseClosedLogs(LogManager logs) {
    logs.eraseTopics(image.topics()::isPurged);
  }

  /** Erases the log of a purged topic, which no replica uses any more. */
  void erasePurgedLog(LogManager logs, TopicPartitionId id) {
    requirePurge(id.topicId());
    erase(logs, id);
  }

  /** Whether other brokers have a partition's committed records, and one of them leads it. */
  boolean hasMoved(TopicPartitionId id, int broker) {
    PartitionImage state = image.topics().partition(id.topicId(), id.partition());
    return state != null
        && state.hasLeader()
        && !state.isr().contains(broker)
        && !state.eligible().contains(broker);
  }

  /** Erases this broker's log of a partition that {@link #hasMoved}. */
  void eraseMovedLog(LogManager logs, TopicPartitionId id, int broker) {
    if (!hasMoved(id, broker)) {
      throw new BrokenInvariantException(id + " has not moved away from broker " + broker);
    }
    logs.eraseKept(
        (topicId, partition) -> topicId.equals(id.topicId()) && partition == id.partition());
    erase(logs, id);
  }

  /**
   * Whether a log may have acknowledged records that an unclean election has given up. After a
   * crash, its high watermark can be too old to show them.
   */
  static boolean predatesUncleanElection(PartitionLog log, PartitionImage state) {
    return log.latestEpoch() < state.loss().uncleanEpoch();
  }

  /**
   * Whether the log of a replica that has moved away must be set aside instead of erased.
   *
   * @param log null if the log is closed
   * @param followedEpoch the last unclean election whose leader the replica is known to have
   *     followed; 0 if there is none
   */
  static boolean mayHaveGivenUpRecords(
      @Nullable PartitionLog log, PartitionImage state, int followedEpoch) {
    int uncleanEpoch = state.loss().lastUncleanEpoch();
    return uncleanEpoch > followedEpoch
        && (log == null
            || (log.logStartOffset() < log.logEndOffset() && log.latestEpoch() < uncleanEpoch));
  }

  /**
   * The {@code followedEpoch} of a replica in this state. The target of a move has followed the
   * leader unless an unclean election is still unsettled.
   */
  static int followedEpoch(PartitionImage state, int broker) {
    boolean hasFollowed =
        state.isElectable(broker)
            || (state.isBeingAdded(broker) && state.loss().uncleanEpoch() == 0);
    return hasFollowed ? state.loss().lastUncleanEpoch() : 0;
  }

  /**
   * Completes when a replica may remove its records from an offset on, because its leader has other
   * records there. Records that may have been acknowledged are set aside first.
   *
   * @param isWanted false when the replica's role has ended
   */
  static CompletableFuture<Void> permitTruncation(
      PartitionLog log, long offset, PartitionImage state, BooleanSupplier isWanted) {
    long from = Math.max(offset, log.logStartOffset());
    // After a restore of the quorum, acknowledged records can have a newer epoch than the metadata.
    boolean isFromOtherHistory =
        log.latestEpoch() < state.loss().lastUncleanEpoch()
            || log.latestEpoch() > state.leaderEpoch();
    long acknowledgedEnd = isFromOtherHistory ? log.logEndOffset() : log.highWatermark();
    return from < acknowledgedEnd
        ? log.setAsideFrom(from, isWanted)
        : CompletableFuture.completedFuture(null);
  }

  /** Lets a replica that cannot be elected empty its log, to copy the partition again. */
  static void permitTruncationOfCopy(PartitionLog log, PartitionImage state) {
    if (log.logStartOffset() < log.logEndOffset() && predatesUncleanElection(log, state)) {
      throw new BrokenInvariantException(log.id() + " may have records that its leader lacks");
    }
  }

  /**
   * Erases the objects of a purged topic.
   *
   * @return their number
   */
  public CompletableFuture<Long> eraseObjects(ObjectStore store, Uuid topicId) {
    requirePurge(topicId);
    CompletableFuture<Long> done = new CompletableFuture<>();
    erasePages(store, "topics/" + topicId + "/", "", 0, done);
    return done;
  }

  private static void erasePages(
      ObjectStore store, String prefix, String after, long erased, CompletableFuture<Long> done) {
    store
        .list(prefix, after)
        .thenApply(page -> page.stream().map(ListedObject::key).toList())
        .thenCompose(
            keys ->
                keys.isEmpty()
                    ? CompletableFuture.completedFuture(keys)
                    : store.delete(keys).thenApply(deleted -> keys))
        .whenComplete(
            (keys, failure) -> {
              if (failure != null) {
                done.completeExceptionally(failure);
              } else if (keys.isEmpty()) {
                done.complete(erased);
              } else {
                erasePages(store, prefix, keys.get(keys.size() - 1), erased + keys.size(), done);
              }
            })
        .exceptionally(TaskFailures::reportIfBug);
  }

  private void requirePurge(Uuid topicId) {
    if (!image.topics().isPurged(topicId)) {
      throw new BrokenInvariantException(
          "revision " + image.revision() + " records no purge of topic " + topicId);
    }
  }

  private static void erase(LogManager logs, TopicPartitionId id) {
    logs.delete(id)
        .whenComplete(
            (ok, failure) -> {
              if (failure != null) {
                LOG.error("cannot delete the log partition={}", id, failure);
              }
            })
        .exceptionally(TaskFailures::reportIfBug);
  }
}
