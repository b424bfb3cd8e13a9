package io.millrace.health;

/** One thing that is wrong or unknown. {@link Check#found} creates it. */
public record Finding(FindingKind kind, Subject subject, int count, String cause) {

  /** A cause can quote a name or an error of any length, and must fit into a message. */
  private static final int MAX_CAUSE_LENGTH = 1_000;

  public Finding {
    cause =
        cause.length() > MAX_CAUSE_LENGTH ? cause.substring(0, MAX_CAUSE_LENGTH) + "..." : cause;
  }

  public boolean is(Check check) {
    return kind.is(check);
  }

  /** The same finding with advice that fits it better than the usual one. */
  public Finding withAdvice(String advice, String command) {
    return new Finding(kind.withTexts(kind.effect(), advice, command), subject, count, cause);
  }
}
