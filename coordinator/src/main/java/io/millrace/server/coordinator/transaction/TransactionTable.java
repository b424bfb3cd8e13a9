package io.millrace.server.coordinator.transaction;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.server.coordinator.CoordinatorTurn;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The transactional ids of one shard, built from the records of the log. */
@ConfinedTo("the shard's loop")
final class TransactionTable {
  private final SortedMap<String, Transaction> byId = new TreeMap<>();
  private final long idExpirationMs;
  private final long newestConnection;

  TransactionTable(long idExpirationMs, long newestConnection) {
    this.idExpirationMs = idExpirationMs;
    this.newestConnection = newestConnection;
  }

  @Nullable Transaction get(String id) {
    return byId.get(id);
  }

  /** A copy, so that ids can be removed meanwhile. */
  Collection<Transaction> all() {
    return List.copyOf(byId.values());
  }

  int size() {
    return byId.size();
  }

  /** Applies a record. */
  void replay(TransactionRecord record) {
    TransactionValue value = record.value();
    if (value == null) {
      byId.remove(record.transactionalId());
      return;
    }
    Transaction known = byId.get(record.transactionalId());
    if (known == null) {
      byId.put(
          record.transactionalId(),
          new Transaction(record.transactionalId(), value, newestConnection));
    } else {
      known.value(value);
    }
  }

  /** Stores the next state of a transactional id, and sets its timer. */
  void save(CoordinatorTurn<TransactionRecord> turn, String id, TransactionValue value) {
    turn.append(new TransactionRecord(id, value));
    setTimer(turn, id, value);
  }

  /**
   * Sets when {@link TransactionShard#onTimer} is called for a transactional id: an open
   * transaction is aborted, an unused id is forgotten. {@link Completion} sets the timer between
   * the two.
   */
  void setTimer(CoordinatorTurn<TransactionRecord> turn, String id, TransactionValue value) {
    if (value.state().isPrepared()) {
      turn.timers().cancel(id);
      return;
    }
    boolean open = value.state() == TransactionState.ONGOING;
    long duration = open ? value.timeoutMs() : idExpirationMs;
    long age = turn.wallMillis() - (open ? value.startedMs() : value.updatedMs());
    // The clock of the former coordinator may have been ahead.
    long left = Math.max(0, Math.min(duration, duration - age));
    turn.timers().set(id, turn.nowMillis() + left);
  }
}
