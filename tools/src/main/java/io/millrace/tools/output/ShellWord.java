package io.millrace.tools.output;

/** Quotes arguments of command lines that are printed. Pure. */
public final class ShellWord {
  private ShellWord() {}

  /** An argument as a shell needs it. */
  public static String of(String argument) {
    return argument.matches("[\\w@%+=:,./-]+")
        ? argument
        : "'" + argument.replace("'", "'\\''") + "'";
  }
}
