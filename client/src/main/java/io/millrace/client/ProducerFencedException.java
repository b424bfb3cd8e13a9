package io.millrace.client;

import io.millrace.protocol.ErrorCode;

/**
 * This producer can no longer write, because another one with the same {@code transactional.id} has
 * started. Its open transaction was aborted. Close this producer. If the other one was not meant to
 * replace it, give each of them its own id.
 */
public final class ProducerFencedException extends MillraceException {

  private static final long serialVersionUID = 1;

  public ProducerFencedException(String message, Throwable cause) {
    super(ErrorCode.PRODUCER_FENCED, message, cause);
  }
}
