package io.millrace.log;

import io.millrace.protocol.record.RecordBatch;
import java.util.List;

/**
 * Works out the state of a partition's producers from batches that are in no log. One thread at a
 * time.
 */
public interface ProducerHistory {
  /** Forgets everything, and continues from a snapshot. An empty array stands for no producers. */
  void startFrom(byte[] snapshot);

  /** Adds the next batch of the partition. */
  void add(RecordBatch batch);

  List<ProducerState> producers();

  /** What {@link LocalTier#restartAt} needs to continue after the last batch. */
  byte[] snapshot();
}
