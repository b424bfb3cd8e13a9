package io.millrace.metadata.image;

/** Whether the controller is changing a broker's share of the partitions by itself. */
public enum Membership {
  /** The broker's share is not being changed. */
  SETTLED,
  /**
   * The broker joined a cluster with partitions, was down when some were placed, or returned after
   * {@link #LOST}. It gets its share of them.
   */
  JOINING,
  /** The broker has been down for so long that its replicas are rebuilt on other brokers. */
  LOST
}
