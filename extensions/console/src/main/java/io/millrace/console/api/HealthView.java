package io.millrace.console.api;

import io.millrace.health.Diagnosis;
import io.millrace.health.Finding;
import io.millrace.health.HealthReport;
import io.millrace.health.Subject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A health report in the API. It has the same fields as in {@code cluster status --json}. */
record HealthView(String status, List<Entry> findings) {

  private static final int MAX_CAUSES = 20;

  record Entry(
      String check,
      String severity,
      String title,
      int count,
      List<Cause> causes,
      String effect,
      String advice,
      @Nullable String command) {}

  record Cause(
      String text, @Nullable Integer node, @Nullable String topic, @Nullable String group) {}

  static HealthView of(HealthReport report) {
    return new HealthView(
        report.status().label(), report.diagnoses().stream().map(HealthView::entry).toList());
  }

  private static Entry entry(Diagnosis one) {
    List<Cause> causes =
        new HealthReport(one.findings())
            .limitedTo(MAX_CAUSES).findings().stream().map(HealthView::cause).toList();
    return new Entry(
        one.kind().check(),
        one.kind().severity().label(),
        one.title(),
        one.count(),
        causes,
        one.effect(),
        one.advice(),
        orNull(one.command()));
  }

  private static Cause cause(Finding finding) {
    Subject subject = finding.subject();
    return new Cause(
        finding.cause(),
        subject.node() < 0 ? null : subject.node(),
        orNull(subject.topic()),
        orNull(subject.group()));
  }

  private static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
