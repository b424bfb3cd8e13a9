package io.millrace.client;

import io.millrace.protocol.ErrorCode;

/**
 * A record was not written because the broker refused other records of its batch. Those fail with a
 * plain {@link MillraceException} and the same {@link #error}. This record may be sent again, but
 * later records may have overtaken it. A broker names only some of a batch's invalid records, so
 * the next attempt can still show that this record is invalid too.
 */
public final class BatchRefusedException extends MillraceException {
  private static final long serialVersionUID = 1;

  public BatchRefusedException(ErrorCode error, String message) {
    super(error, message);
  }
}
