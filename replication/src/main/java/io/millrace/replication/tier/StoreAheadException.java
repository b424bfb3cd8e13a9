package io.millrace.replication.tier;

/** The store has a newer manifest of a partition than the metadata. */
final class StoreAheadException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  StoreAheadException(String message) {
    super(message);
  }
}
