package io.millrace.protocol.sasl;

import java.io.Serial;

/** A login cannot continue. The message contains no secret. */
public final class LoginFailure extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final boolean temporary;

  private LoginFailure(String reason, boolean temporary) {
    super(reason, null, false, false);
    this.temporary = temporary;
  }

  /** The credentials or the messages are wrong. */
  public static LoginFailure refused(String reason) {
    return new LoginFailure(reason, false);
  }

  /** The same credentials may work later. */
  public static LoginFailure temporary(String reason) {
    return new LoginFailure(reason, true);
  }

  public boolean isTemporary() {
    return temporary;
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}
