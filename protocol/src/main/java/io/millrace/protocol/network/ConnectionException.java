package io.millrace.protocol.network;

import java.io.IOException;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** A connection failed, or a request was not answered. */
public final class ConnectionException extends IOException {

  @Serial private static final long serialVersionUID = 1;

  /** The reason, which tells the caller how to react. */
  public enum Kind {
    /** The address did not answer, or the negotiation of versions failed. */
    NOT_CONNECTED,
    /**
     * The connection ended before the answer came; the request may or may not have been carried
     * out.
     */
    CLOSED,
    /**
     * No answer in time; the connection is closed. The request may or may not have been carried
     * out.
     */
    TIMED_OUT,
    /**
     * The limit of requests in flight is reached; nothing was sent. Send again when an answer has
     * come.
     */
    TOO_MANY_IN_FLIGHT,
    /** The two sides share no version of the API that can express the request; nothing was sent. */
    UNSUPPORTED_VERSION,
    /** The port belongs to a controller, which does not serve clients; nothing was sent. */
    NOT_FOR_CLIENTS,
    /** The TLS handshake or the login was refused; nothing was sent. A retry does not help. */
    NOT_AUTHENTICATED,
    /** The peer sent an invalid answer; the connection is closed. */
    MALFORMED_ANSWER
  }

  private final Kind kind;

  public ConnectionException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public ConnectionException(Kind kind, String message) {
    this(kind, message, null);
  }

  public Kind kind() {
    return kind;
  }

  /** Whether it is certain that the peer has not seen the request. */
  public boolean nothingWasSent() {
    return kind == Kind.NOT_CONNECTED
        || kind == Kind.TOO_MANY_IN_FLIGHT
        || kind == Kind.NOT_FOR_CLIENTS
        || kind == Kind.NOT_AUTHENTICATED
        || kind == Kind.UNSUPPORTED_VERSION;
  }
}
