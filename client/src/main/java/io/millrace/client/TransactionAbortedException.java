package io.millrace.client;

import io.millrace.protocol.ErrorCode;

/**
 * A transaction was aborted instead of committed. None of its records and offsets took effect. The
 * producer can begin another transaction. {@link #error} and the message give the reason.
 */
public final class TransactionAbortedException extends MillraceException {

  private static final long serialVersionUID = 1;

  public TransactionAbortedException(ErrorCode error, String message, Throwable cause) {
    super(error, message, cause);
  }

  /** Whether the consumer whose offsets were sent has lost its partitions to other members. */
  public boolean isRebalance() {
    return switch (error()) {
      case UNKNOWN_MEMBER_ID,
          ILLEGAL_GENERATION,
          FENCED_MEMBER_EPOCH,
          STALE_MEMBER_EPOCH,
          FENCED_INSTANCE_ID,
          REBALANCE_IN_PROGRESS ->
          true;
      default -> false;
    };
  }
}
