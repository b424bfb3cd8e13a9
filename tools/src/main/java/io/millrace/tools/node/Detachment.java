package io.millrace.tools.node;

import java.io.File;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps Ctrl-C and the closing of a terminal from stopping a background process. Java cannot start
 * a process in a new session, so another program does that, and then replaces itself with the
 * command. The pid stays the same.
 */
final class Detachment {
  private static final String PERL_SETSID = "POSIX::setsid(); exec @ARGV or die \"$ARGV[0]: $!\"";

  /** The JVM installs no handler for SIGINT or SIGHUP if the signal is ignored at its start. */
  private static final String IGNORE_SIGNALS = "trap '' INT HUP TSTP; exec \"$@\"";

  private Detachment() {}

  /** The words to put before a command. Linux has the program setsid, and macOS has Perl. */
  static List<String> prefix(String searchPath) {
    return find("setsid", searchPath)
        .map(setsid -> List.of(setsid))
        .or(() -> find("perl", searchPath).map(perl -> List.of(perl, "-mPOSIX", "-e", PERL_SETSID)))
        .or(() -> find("sh", searchPath).map(shell -> List.of(shell, "-c", IGNORE_SIGNALS, "sh")))
        .orElse(List.of());
  }

  static Optional<String> find(String program, String searchPath) {
    return Stream.of(searchPath.split(":"))
        .map(directory -> new File(directory, program))
        .filter(file -> file.isAbsolute() && file.isFile() && file.canExecute())
        .map(File::getPath)
        .findFirst();
  }
}
