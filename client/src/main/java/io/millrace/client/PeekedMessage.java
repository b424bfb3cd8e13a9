package io.millrace.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A message of a queue that is not settled.
 *
 * @param deliveryCount how often it has been delivered
 * @param due when a delayed message becomes available; otherwise null
 * @param memberId the receiver that holds the message; otherwise null
 */
public record PeekedMessage(
    ConsumerRecord<byte[], byte[]> record,
    State state,
    int deliveryCount,
    @Nullable Instant due,
    @Nullable String memberId) {
  /** The delivery state of a message. */
  public enum State {
    /** Waiting for a receiver. */
    AVAILABLE,
    /** Waiting for the acknowledgement of the receiver that holds it. */
    IN_FLIGHT,
    /** Waiting for its delivery time, or for the next attempt. */
    DELAYED,
    /** Waiting for an earlier message with the same key. */
    BLOCKED,
    /** Waiting for its dead letter to be written. */
    ARCHIVING,
    /** A state that this client does not know. */
    UNKNOWN
  }
}
