package io.millrace.tools.environment;

/** A value, and the variable that it comes from. */
record Value(String variable, String text) {

  Value withText(Object other) {
    return new Value(variable, other.toString());
  }

  /** Without the text, which can be a secret. */
  @Override
  public String toString() {
    return variable;
  }
}
