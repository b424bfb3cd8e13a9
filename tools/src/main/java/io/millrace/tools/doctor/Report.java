package io.millrace.tools.doctor;

import io.millrace.health.Check;
import io.millrace.health.HealthReport;
import io.millrace.tools.cli.Console;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Collects findings, and prints each at once because the next check may wait for a timeout. */
final class Report {

  private static final String LINE = "%-8s %s";

  private final Console console;
  private final List<CheckResult> findings = new ArrayList<>();

  Report(Console console) {
    this.console = console;
  }

  void add(CheckResult finding) {
    findings.add(finding);
    console.say(LINE.formatted(finding.severity().label(), finding.message()));
    if (finding.advice() != null) {
      console.say(LINE.formatted("", finding.advice()));
    }
  }

  void addAll(HealthReport health) {
    if (Stream.of(Check.NO_CONTROLLER, Check.BROKER_SILENT, Check.HIDDEN).noneMatch(health::has)) {
      if (Stream.of(Check.VOTER_DOWN, Check.QUORUM).noneMatch(health::has)) {
        add(CheckResult.ok("quorum", "no voter is reported as down"));
      }
      if (Stream.of(Check.NO_LEADER, Check.UNDER_REPLICATED).noneMatch(health::has)) {
        add(CheckResult.ok("partitions", "every partition has a leader and all replicas in sync"));
      }
    }
    health.diagnoses().forEach(one -> add(CheckResult.of(one)));
  }

  boolean hasProblems() {
    return findings.stream().anyMatch(CheckResult::isProblem);
  }

  void printSummary() {
    if (console.json()) {
      console.printJson(json());
    } else {
      console.say("");
      console.say(
          countText(CheckResult.Severity.PROBLEM) + ", " + countText(CheckResult.Severity.WARNING));
    }
  }

  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("problems", count(CheckResult.Severity.PROBLEM));
    json.put("warnings", count(CheckResult.Severity.WARNING));
    json.put("findings", findings.stream().map(CheckResult::json).toList());
    return json;
  }

  private String countText(CheckResult.Severity severity) {
    long count = count(severity);
    return count + " " + severity.label() + (count == 1 ? "" : "s");
  }

  private long count(CheckResult.Severity severity) {
    return findings.stream().filter(finding -> finding.severity() == severity).count();
  }
}
