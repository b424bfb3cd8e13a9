package io.millrace.protocol.network;

import io.netty.handler.codec.DecoderException;
import java.io.Serial;

/**
 * The peer sent an invalid frame length, or a frame that is not allowed. The rest of the stream
 * cannot be read.
 */
public final class BadFrameException extends DecoderException {

  @Serial private static final long serialVersionUID = 1;

  private final boolean isTls;

  public BadFrameException(String message) {
    this(message, false);
  }

  BadFrameException(String message, boolean isTls) {
    super(message);
    this.isTls = isTls;
  }

  /** Whether the bytes are TLS instead of a frame. */
  public boolean isTls() {
    return isTls;
  }

  @Override
  public Throwable fillInStackTrace() {
    return this; // any port scanner can cause this, and the message is sufficient
  }
}
