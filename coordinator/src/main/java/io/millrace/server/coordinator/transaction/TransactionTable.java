package io.millrace.server.coordinator.transaction;

import io.millrace.concurrent.BudgetUser;
import io.millrace.concurrent.ConfinedTo;
import io.millrace.concurrent.HeapAccount;
import io.millrace.concurrent.HeapBudget;
import io.millrace.server.coordinator.CoordinatorTurn;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The transactional ids of one shard, built from the records of the log. */
@ConfinedTo("the shard's loop")
final class TransactionTable {
  private static final int ID_BYTES = 600;
  private static final int PARTITION_BYTES = 120;

  /** As if each id wrote to about 50 partitions. */
  private static final int PRODUCER_BYTES_PER_BYTE = 32;

  /** A transaction with so few partitions needs no room in the budget of transactions. */
  private static final int GUARANTEED_PARTITIONS = 8;

  private final SortedMap<String, Transaction> byId = new TreeMap<>();
  private final long idExpirationMs;
  private final long newestConnection;
  private final HeapAccount memory;
  private final HeapBudget producers;

  TransactionTable(
      long idExpirationMs, long newestConnection, HeapBudget budget, HeapBudget producers) {
    this.memory = new HeapAccount(budget);
    this.producers = producers;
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
    Transaction known = byId.get(record.transactionalId());
    memory.add(
        userOf(record.transactionalId()),
        bytes(record.transactionalId(), value)
            - (known == null ? 0 : bytes(known.id(), known.value())));
    if (value == null) {
      byId.remove(record.transactionalId());
      return;
    }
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
    long age = turn.earliestMillis() - (open ? value.startedMs() : value.updatedMs());
    // The clock of the former coordinator may have been ahead.
    long left = Math.max(0, Math.min(duration, duration - age));
    turn.timers().set(id, turn.nowMillis() + left);
  }

  /**
   * Whether there is room for another id. None is evicted: its old producer could not be fenced.
   */
  boolean admitsNewId(String id) {
    BudgetUser user = userOf(id);
    return memory.budget().admitsNew(user, ID_BYTES)
        && (isSmallAmongProducers(user) || producers.admitsNew(0));
  }

  /** Producers are charged to their topics, so the part of these ids can only be estimated. */
  private boolean isSmallAmongProducers(BudgetUser user) {
    return memory.budget().usedBy(user) * PRODUCER_BYTES_PER_BYTE < producers.reserve();
  }

  private static BudgetUser userOf(String id) {
    return BudgetUser.family("transactional id", id);
  }

  /**
   * Whether a transaction may get more partitions. Their logs cannot refuse its producer, because
   * they must accept its marker.
   */
  boolean admits(Transaction transaction, TransactionValue next) {
    long growth = bytes(transaction.id(), next) - bytes(transaction.id(), transaction.value());
    return hasRoomForProducer(growth)
        && (next.partitions().size() <= GUARANTEED_PARTITIONS
            || memory.budget().admitsGrowth(userOf(transaction.id()), growth));
  }

  /** Stops even known producers, so it applies only when the heap is nearly exhausted. */
  private boolean hasRoomForProducer(long growth) {
    return producers.hasRoomToLoad(growth) || producers.admitsGrowth(growth);
  }

  HeapAccount memory() {
    return memory;
  }

  private static long bytes(String id, @Nullable TransactionValue value) {
    return value == null
        ? 0
        : ID_BYTES + 4L * id.length() + (long) PARTITION_BYTES * value.partitions().size();
  }
}
