package io.millrace.server.network;

import io.millrace.protocol.message.ResponseMessage;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a request. The network releases the message after it was encoded or dropped.
 *
 * @param message null if the protocol has no answer (acks=0)
 * @param closes whether the connection is closed after it
 */
public record Reply(@Nullable ResponseMessage message, boolean closes) {

  /** No answer. */
  public static final Reply NONE = new Reply(null, false);

  /**
   * No answer, and closes the connection. This reports a failed produce with acks=0, as in Kafka.
   */
  public static final Reply CLOSE = new Reply(null, true);

  public static Reply of(ResponseMessage message) {
    return new Reply(message, false);
  }

  void release() {
    if (message != null) {
      message.release();
    }
  }
}
