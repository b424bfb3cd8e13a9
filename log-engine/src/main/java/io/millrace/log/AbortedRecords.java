package io.millrace.log;

import io.millrace.protocol.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tells which batches belong to aborted transactions. Immutable. */
public final class AbortedRecords {

  private final List<AbortedTransaction> transactions;

  /** For each producer, the marker's offset by the first offset. */
  private final Map<Long, TreeMap<Long, Long>> byProducer = new HashMap<>();

  public AbortedRecords(List<AbortedTransaction> transactions) {
    this.transactions = transactions;
    for (AbortedTransaction transaction : transactions) {
      byProducer
          .computeIfAbsent(transaction.producerId(), id -> new TreeMap<>())
          .put(transaction.firstOffset(), transaction.lastOffset());
    }
  }

  public boolean contains(RecordBatch batch) {
    if (!batch.isTransactional()) {
      return false;
    }
    TreeMap<Long, Long> ofProducer = byProducer.get(batch.producerId());
    Map.Entry<Long, Long> last =
        ofProducer == null ? null : ofProducer.floorEntry(batch.baseOffset());
    return last != null && batch.baseOffset() < last.getValue();
  }

  /** The transactions whose markers lie between two offsets, by the marker's offset. */
  public List<AbortedTransaction> endingBetween(long from, long to) {
    List<AbortedTransaction> ending = new ArrayList<>();
    for (AbortedTransaction transaction : transactions) {
      if (transaction.lastOffset() >= from && transaction.lastOffset() < to) {
        ending.add(transaction);
      }
    }
    ending.sort((a, b) -> Long.compare(a.lastOffset(), b.lastOffset()));
    return ending;
  }
}
