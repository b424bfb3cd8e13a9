package io.millrace.tools.output;

/** Quotes arguments of command lines that are printed. Pure. */
public final class ShellWord {
  private ShellWord() {}

  /** Quotes an argument for the shell, if necessary. */
  public static String of(String argument) {
    return argument.matches("[\\w@%+=:,./-]+")
        ? argument
        : "'" + argument.replace("'", "'\\''") + "'";
  }
}
