package io.millrace.tools.cli;

import io.millrace.client.MillraceException;
import java.util.Collection;
import java.util.function.Consumer;

/** Reports the results of a request whose parts succeed or fail separately. */
public final class EachResult {
  private EachResult() {}

  /**
   * Reports all parts, so that a failure does not hide what was changed.
   *
   * @throws MillraceException the last failure; earlier ones are printed
   */
  public static <T> void report(Console console, Collection<T> parts, Consumer<T> report) {
    MillraceException last = null;
    for (T part : parts) {
      try {
        report.accept(part);
      } catch (MillraceException failure) {
        if (last != null) {
          console.err().println("millrace: " + last.getMessage());
        }
        last = failure;
      }
    }
    if (last != null) {
      throw last;
    }
  }
}
