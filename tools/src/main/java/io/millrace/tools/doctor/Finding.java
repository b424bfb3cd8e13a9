package io.millrace.tools.doctor;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result of one check.
 *
 * @param check a stable name, for scripts
 * @param advice what to do; null if nothing is wrong, or if the message says it
 */
record Finding(Severity severity, String check, String message, @Nullable String advice) {

  private static final int NAMES_SHOWN = 5;

  enum Severity {
    OK,
    /** The cluster works, but a failure would hurt more than it has to. */
    WARNING,
    /** Something does not work. */
    PROBLEM;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static Finding ok(String check, String message) {
    return new Finding(Severity.OK, check, message, null);
  }

  static Finding warning(String check, String message, @Nullable String advice) {
    return new Finding(Severity.WARNING, check, message, advice);
  }

  static Finding problem(String check, String message, @Nullable String advice) {
    return new Finding(Severity.PROBLEM, check, message, advice);
  }

  /** The first few names, and the number of the others. */
  static String abbreviate(List<?> names) {
    String shown =
        names.stream().limit(NAMES_SHOWN).map(String::valueOf).collect(Collectors.joining(", "));
    return names.size() > NAMES_SHOWN
        ? shown + " and " + (names.size() - NAMES_SHOWN) + " more"
        : shown;
  }

  boolean isProblem() {
    return severity == Severity.PROBLEM;
  }

  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("severity", severity.label());
    json.put("check", check);
    json.put("message", message);
    json.put("advice", advice);
    return json;
  }
}
