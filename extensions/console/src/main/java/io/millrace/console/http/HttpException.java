package io.millrace.console.http;

/** Ends a request with a status and a message for the user. */
public final class HttpException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  public HttpException(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  public int status() {
    return status;
  }
}
