package io.millrace.client.queue;

import io.millrace.protocol.record.RecordBatch;

/**
 * One attempt at a message. Immutable.
 *
 * @param broker the leader that holds the lock
 * @param count the delivery count, from 1
 * @param isSpare whether it goes back to the broker if it waits too long; see {@link Prefetch}
 */
record Delivery(
    int broker, Partition partition, RecordBatch batch, long offset, int count, boolean isSpare) {}
