package io.millrace.tools.doctor;

import io.millrace.tools.cli.Console;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects findings, and prints each at once because the next check may wait for a timeout. */
final class Report {

  private static final String LINE = "%-8s %s";

  private final Console console;
  private final List<Finding> findings = new ArrayList<>();

  Report(Console console) {
    this.console = console;
  }

  void add(Finding finding) {
    findings.add(finding);
    console.say(LINE.formatted(finding.severity().label(), finding.message()));
    if (finding.advice() != null) {
      console.say(LINE.formatted("", finding.advice()));
    }
  }

  boolean hasProblems() {
    return findings.stream().anyMatch(Finding::isProblem);
  }

  void printSummary() {
    if (console.json()) {
      console.printJson(json());
    } else {
      console.say("");
      console.say(countText(Finding.Severity.PROBLEM) + ", " + countText(Finding.Severity.WARNING));
    }
  }

  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("problems", count(Finding.Severity.PROBLEM));
    json.put("warnings", count(Finding.Severity.WARNING));
    json.put("findings", findings.stream().map(Finding::json).toList());
    return json;
  }

  private String countText(Finding.Severity severity) {
    long count = count(severity);
    return count + " " + severity.label() + (count == 1 ? "" : "s");
  }

  private long count(Finding.Severity severity) {
    return findings.stream().filter(finding -> finding.severity() == severity).count();
  }
}
