package io.millrace.tools.records;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.MillraceException;
import io.millrace.client.OffsetAndMetadata;
import io.millrace.client.RebalanceListener;
import io.millrace.client.TopicPartition;
import io.millrace.client.WakeupException;
import io.millrace.tools.cli.Console;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Commits the offsets of the records that a group member has printed. For partitions without
 * records, it commits the start position, so that the next member misses nothing. Records that were
 * fetched but not printed, for example because of {@code --max-messages} or a closed pipe, are left
 * to the next member. Main thread.
 */
final class PrintedOffsets implements RebalanceListener {

  private static final long INTERVAL_NANOS = 1_000_000_000L;
  private static final long IDLE_INTERVAL_NANOS = 5_000_000_000L;

  private final Consumer<byte[], byte[]> consumer;
  private final Console console;
  private final AssignmentReport report;
  private final boolean commits;
  private final LongSupplier nanos;
  private final Map<TopicPartition, OffsetAndMetadata> written = new HashMap<>();

  /** Offsets of printed records that are not committed, without those in {@link #sent}. */
  private final Map<TopicPartition, OffsetAndMetadata> flushed = new HashMap<>();

  /** Offsets in the last asynchronous commit. */
  private final Map<TopicPartition, OffsetAndMetadata> sent = new HashMap<>();

  private CompletableFuture<Void> sending = CompletableFuture.completedFuture(null);
  private long lastCommitNanos;

  /** Where the next member must continue, for partitions with returned but unprinted records. */
  private final Map<TopicPartition, Long> unprinted = new HashMap<>();

  private boolean hasJoined;

  /**
   * @param commits false to commit nothing
   */
  PrintedOffsets(
      Consumer<byte[], byte[]> consumer,
      String group,
      Console console,
      boolean commits,
      LongSupplier nanos) {
    this.consumer = consumer;
    this.console = console;
    this.report = new AssignmentReport(group, console.err(), nanos);
    this.commits = commits;
    this.nanos = nanos;
    this.lastCommitNanos = nanos.getAsLong();
  }

  /** Whether the member has ever had partitions. */
  boolean hasJoined() {
    return hasJoined;
  }

  /** Prints the member's partitions if a rebalance has changed them. */
  void reportAssignment() {
    report.print(consumer.memberIdentity().memberEpoch() > 0);
  }

  /** The consumer has returned records, which are not printed yet. */
  void received(Iterable<ConsumerRecord<byte[], byte[]>> records) {
    records.forEach(record -> unprinted.putIfAbsent(record.topicPartition(), record.offset()));
  }

  /** A record was written to the buffer of standard output. */
  void written(ConsumerRecord<byte[], byte[]> record) {
    written.put(
        record.topicPartition(),
        new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), ""));
  }

  /**
   * All written records were flushed. Commits every second.
   *
   * @param all whether these are all records that the consumer has returned
   */
  void flushed(boolean all) {
    if (all) {
      unprinted.clear();
    } else {
      written.forEach((partition, next) -> unprinted.put(partition, next.offset()));
    }
    flushed.putAll(written);
    written.clear();
    if (commits && nanos.getAsLong() - lastCommitNanos >= INTERVAL_NANOS) {
      takeBack();
      if (!flushed.isEmpty()) {
        send(consumer.commitAsync(Map.copyOf(flushed)));
      }
    }
  }

  /** There was nothing to print. Commits every five seconds. */
  void idle() {
    if (commits && nanos.getAsLong() - lastCommitNanos >= IDLE_INTERVAL_NANOS) {
      takeBack();
      send(consumer.commitAsync());
    }
  }

  private void send(CompletableFuture<Void> commit) {
    lastCommitNanos = nanos.getAsLong();
    sent.putAll(flushed);
    flushed.clear();
    sending = commit;
    commit.exceptionally(
        failure -> {
          warn(String.valueOf(failure.getMessage()));
          return null;
        });
  }

  /** Adds the offsets of a failed or unanswered commit to the next one. */
  private void takeBack() {
    if (!sending.isDone() || sending.isCompletedExceptionally()) {
      sent.forEach(flushed::putIfAbsent);
    }
    sent.clear();
  }

  /**
   * Commits the positions of all partitions, without unprinted records, and waits for the answer.
   */
  void commit() {
    if (!commits) {
      return;
    }
    try {
      unprinted.forEach(consumer::seek);
      unprinted.clear();
      commitEvenIfWoken();
      flushed.clear();
      sent.clear();
    } catch (MillraceException e) {
      warn(String.valueOf(e.getMessage()));
    }
  }

  /** Ctrl-C can interrupt the commit once; it must be repeated then. */
  private void commitEvenIfWoken() {
    try {
      consumer.commitSync();
    } catch (WakeupException woken) {
      consumer.commitSync();
    }
  }

  private void warn(String reason) {
    console
        .err()
        .println(
            "millrace: cannot commit offsets, so the group will read the last records again: "
                + reason);
  }

  @Override
  public void onAssigned(Collection<TopicPartition> partitions) {
    hasJoined |= !partitions.isEmpty();
    report.added(partitions);
  }

  @Override
  public void onRevoked(Collection<TopicPartition> partitions) {
    commit();
    partitions.forEach(this::forget);
    report.removed(partitions);
  }

  @Override
  public void onLost(Collection<TopicPartition> partitions) {
    partitions.forEach(this::forget);
    report.lost();
  }

  private void forget(TopicPartition partition) {
    flushed.remove(partition);
    sent.remove(partition);
    unprinted.remove(partition);
  }
}
