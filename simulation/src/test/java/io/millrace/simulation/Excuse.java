package io.millrace.simulation;

/**
 * Every reason for which the {@link RecordModel} lets a record vanish or lose its offset. An excuse
 * is allowed only if no reachable copy has the record, or if an operator has accepted the loss.
 * {@code ExcusesTest} has a scenario for each, which fails without it. Any other failure needs a
 * fix in the product.
 *
 * <p>No excuse lets a broker erase the last copy of a record ({@link LastCopyRule}). An excused
 * record that any disk still has must be readable in the end ({@link MissingRecords}).
 */
enum Excuse {
  /** No complete copy: faults have harmed every replica that had to have the record. */
  EVERY_COPY_HARMED,

  /**
   * No reachable copy: a replica that had lost the record unnoticed, or one that continues its log,
   * was elected while all intact replicas were down.
   */
  INTACT_COPIES_DOWN,

  /**
   * No copy: a fault has struck a disk that was to keep the record aside, and no disk has it now.
   */
  SET_ASIDE_COPY_HARMED,

  /**
   * The operator has forced an election, allowed it in a topic's config, removed the broker with
   * the last complete copy, or added a partition that was lost. The records of the replica that
   * should win are not excused, and the others must turn up in a log that was set aside.
   */
  UNCLEAN_ELECTION,

  /**
   * The operator has purged a topic, because a remedy has reported a loss or a partition has no
   * readable copy. The other partitions are checked first.
   */
  TOPIC_GIVEN_UP,

  /**
   * The operator has recovered the quorum, and no intact copy took part, or none that still names
   * its topic. A record that any disk has must still turn up in a log that was set aside.
   */
  RECOVERY_WITHOUT_COPY,

  /**
   * The operator has restored the quorum, and the brokers with newer records were down. Their
   * records must still turn up in a log that was set aside.
   */
  TWO_HISTORIES
}
