package io.millrace.metadata.request;

import io.millrace.protocol.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The result of an operation, or of one part of it.
 *
 * @param error {@link ErrorCode#NONE} on success
 * @param message the reason of an error, or null
 */
public record Result(ErrorCode error, @Nullable String message) implements ControllerResponse {

  public static final Result OK = new Result(ErrorCode.NONE, null);

  public static Result of(ErrorCode error, String message) {
    return new Result(error, message);
  }

  /** The number of the error in the Kafka protocol. */
  public short code() {
    return error.code();
  }

  public boolean isOk() {
    return error == ErrorCode.NONE;
  }
}
