package io.millrace.client.producer;

import io.millrace.client.Metric;
import io.millrace.client.metrics.Meters;

/** Books what happens to records: frees their memory and counts them. Thread-safe. */
record SendLedger(MemoryBudget budget, Meters meters) {
  SendLedger {
    meters.declare(
        Metric.RECORDS_SENT,
        Metric.BYTES_SENT,
        Metric.RECORDS_FAILED,
        Metric.RECORDS_RETRIED,
        Metric.SEND_LATENCY);
  }

  void attempted(ProducerBatch batch) {
    if (batch.attempts() > 1) {
      meters.count(Metric.RECORDS_RETRIED, batch.recordCount());
    }
  }

  void acknowledged(ProducerBatch batch, long reservedBytes) {
    budget.release(reservedBytes); // all at once, so that a waiting sender is woken only once
    meters.count(Metric.RECORDS_SENT, batch.recordCount());
    meters.count(Metric.BYTES_SENT, batch.sizeInBytes());
    meters.timeSince(Metric.SEND_LATENCY, batch.createdNanos());
  }

  void failed(int records, long reservedBytes) {
    budget.release(reservedBytes);
    meters.count(Metric.RECORDS_FAILED, records);
  }
}
