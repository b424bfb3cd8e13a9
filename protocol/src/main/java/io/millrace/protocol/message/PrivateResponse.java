package io.millrace.protocol.message;

import org.jspecify.annotations.Nullable;

/** The answer to a {@link PrivateRequest}. After an error, its other fields have their defaults. */
public interface PrivateResponse extends ResponseMessage {

  short errorCode();

  @Nullable String errorMessage();
}
