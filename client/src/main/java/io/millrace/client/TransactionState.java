package io.millrace.client;

/** The state of a transactional id, with Kafka's names. */
public enum TransactionState {
  /** A state that this client does not know. */
  UNKNOWN("Unknown"),
  /** The producer has registered and not begun a transaction. */
  EMPTY("Empty"),
  /** A transaction is open. */
  ONGOING("Ongoing"),
  /** The transaction is committed. Some partitions have no commit marker yet. */
  PREPARE_COMMIT("PrepareCommit"),
  /** The transaction is aborted. Some partitions have no abort marker yet. */
  PREPARE_ABORT("PrepareAbort"),
  /** The last transaction was committed. */
  COMPLETE_COMMIT("CompleteCommit"),
  /** The last transaction was aborted. */
  COMPLETE_ABORT("CompleteAbort"),
  /** The id was not used for a long time and is being deleted. */
  DEAD("Dead");

  private final String wireName;

  TransactionState(String wireName) {
    this.wireName = wireName;
  }

  /** The name in the protocol and in Kafka's tools. */
  public String wireName() {
    return wireName;
  }

  /** The state with this name, ignoring case; {@link #UNKNOWN} if there is none. */
  public static TransactionState ofWireName(String name) {
    for (TransactionState state : values()) {
      if (state.wireName.equalsIgnoreCase(name)) {
        return state;
      }
    }
    return UNKNOWN;
  }

  /** Whether there is a transaction that holds back consumers of committed records. */
  public boolean isOpen() {
    return this == ONGOING || this == PREPARE_COMMIT || this == PREPARE_ABORT;
  }

  @Override
  public String toString() {
    return wireName;
  }
}
