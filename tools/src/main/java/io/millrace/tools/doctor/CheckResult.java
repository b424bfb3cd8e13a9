package io.millrace.tools.doctor;

import io.millrace.health.Check;
import io.millrace.health.Diagnosis;
import io.millrace.health.FindingKind;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of one check.
 *
 * @param check a stable name, for scripts
 * @param advice what to do; null if nothing is wrong, or if the message says it
 */
record CheckResult(Severity severity, String check, String message, @Nullable String advice) {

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

  static CheckResult ok(String check, String message) {
    return new CheckResult(Severity.OK, check, message, null);
  }

  static CheckResult warning(String check, String message, @Nullable String advice) {
    return new CheckResult(Severity.WARNING, check, message, advice);
  }

  static CheckResult problem(String check, String message, @Nullable String advice) {
    return new CheckResult(Severity.PROBLEM, check, message, advice);
  }

  static CheckResult of(Diagnosis diagnosis) {
    FindingKind kind = diagnosis.kind();
    return switch (kind.severity()) {
      case CRITICAL, PROBLEM -> problem(kind.check(), diagnosis.summary(), diagnosis.explanation());
      case WARNING, NOTICE -> warning(kind.check(), diagnosis.summary(), diagnosis.explanation());
      // Scripts know all of these by one name.
      case UNKNOWN ->
          new CheckResult(
              kind.isFault() ? Severity.PROBLEM : Severity.WARNING,
              Check.INCOMPLETE.id(),
              diagnosis.summary(),
              diagnosis.explanation());
    };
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
