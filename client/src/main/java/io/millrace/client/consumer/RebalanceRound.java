package io.millrace.client.consumer;

import io.millrace.client.TopicPartition;
import io.millrace.client.group.GroupEvent.Reconcile;
import io.millrace.client.group.GroupPartition;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One change of this member's partitions, step by step. Waits for records that are being handled
 * for up to half of the rebalance timeout, and for the commit until three quarters of it, so that
 * the coordinator gets the answer in time. Guarded by the consumer's lock.
 */
final class RebalanceRound {

  private static final Logger LOG = LoggerFactory.getLogger(RebalanceRound.class);

  private final Reconcile wanted;
  private final GroupReader reader;
  private final Set<TopicPartition> revoked;
  private final long begunNanos;
  private @Nullable CompletableFuture<Void> quiet;
  private @Nullable CompletableFuture<Void> commit;

  RebalanceRound(Reconcile wanted, GroupReader reader) {
    this.wanted = wanted;
    this.reader = reader;
    this.revoked = names(wanted.revoked());
    this.begunNanos = reader.now();
  }

  private static Set<TopicPartition> names(Collection<GroupPartition> partitions) {
    Set<TopicPartition> names = new LinkedHashSet<>();
    partitions.forEach(each -> names.add(each.partition()));
    return Collections.unmodifiableSet(names);
  }

  /**
   * Continues as far as possible.
   *
   * @return whether the round is complete; if not, it will wake the reader
   */
  boolean proceed() {
    if (!isQuiet() || !(revoked.isEmpty() || isCommitted())) {
      return false;
    }
    if (!revoked.isEmpty()) {
      reader.tellRevoked(revoked);
    }
    if (reader.isLost() || !reader.isCurrent(this)) {
      return true; // the next event reports lost partitions
    }
    Set<TopicPartition> added = names(wanted.added());
    reader.assignment().change(revoked, added);
    if (!added.isEmpty()) {
      reader.tell(listener -> listener.onAssigned(added));
    }
    reader.group().reconciled(wanted.round(), revoked, begunNanos + commitNanos() - reader.now());
    return true;
  }

  private boolean isQuiet() {
    CompletableFuture<Void> under = quiet;
    if (under == null) {
      for (PartitionCursor cursor : reader.assignment().cursors()) {
        cursor.revoking |= revoked.contains(cursor.partition);
      }
      under = reader.progress().quiesce(revoked);
      quiet = under;
      if (!under.isDone()) {
        reader.lookAgainAfter(under);
      }
    }
    // A round that revokes nothing waits only so that the listener does not overlap with onNext.
    // Its wait is shorter, to leave time for a revocation that may have begun meanwhile.
    return isOver(
        under,
        reader.rebalanceNanos() / (revoked.isEmpty() ? 4 : 2),
        "records are still being processed");
  }

  private boolean isCommitted() {
    if (!reader.commitsByItself()) {
      return true;
    }
    CompletableFuture<Void> under = commit;
    long most = commitNanos();
    if (under == null) {
      long left = begunNanos + most - reader.now();
      under = reader.commit(reader.news(revoked), left);
      commit = under;
      reader.lookAgainAfter(under);
    }
    if (!isOver(under, most, "the commit was not answered")) {
      return false;
    }
    if (under.isCompletedExceptionally()) {
      LOG.warn("partitions revoked without a commit partitions={}", revoked);
    }
    return true;
  }

  private long commitNanos() {
    return reader.rebalanceNanos() * 3 / 4;
  }

  private boolean isOver(CompletableFuture<Void> under, long mostNanos, String what) {
    if (under.isDone()) {
      return true;
    }
    long left = begunNanos + mostNanos - reader.now();
    if (left > 0) {
      reader.lookAgainIn(left);
      return false;
    }
    LOG.warn("rebalance goes on although {} revoked={}", what, revoked);
    return true;
  }
}
