package io.millrace.client;

import io.millrace.protocol.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a client call, with the error code of the Kafka protocol. Futures of this library
 * fail with this exception directly, without a wrapper. Immutable.
 */
public class MillraceException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final ErrorCode error;

  public MillraceException(ErrorCode error, String message) {
    this(error, message, null);
  }

  public MillraceException(ErrorCode error, String message, @Nullable Throwable cause) {
    super(withPermissions(error, message), cause);
    this.error = error;
  }

  /** Adds the required permission to the message, because many responses have no error text. */
  private static String withPermissions(ErrorCode error, String message) {
    String needed =
        switch (error) {
          case TOPIC_AUTHORIZATION_FAILED ->
              "the topic: Read to consume, Write to produce, Create if it does not exist yet";
          case GROUP_AUTHORIZATION_FAILED -> "the group: Read to consume, Describe to see it";
          case TRANSACTIONAL_ID_AUTHORIZATION_FAILED -> "the transactional id: Write to use it";
          case CLUSTER_AUTHORIZATION_FAILED -> "the cluster";
          default -> null;
        };
    return needed == null || message.contains(" permission ")
        ? message
        : message + ". This user needs a permission on " + needed;
  }

  /**
   * The error code. For failures in the client, the closest one, such as {@code NETWORK_EXCEPTION}.
   */
  public ErrorCode error() {
    return error;
  }

  /** Whether the same call may succeed later. */
  public boolean isRetriable() {
    return error.isRetriable();
  }
}
