package io.millrace.replication.tier;

import io.millrace.api.Internal;

/** A log and the uploads of its partition have different records at the same offset. */
@Internal
public final class OtherHistoryException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  OtherHistoryException(String message) {
    super(message);
  }
}
