package io.millrace.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The answer to "is it healthy?". The findings are in the order of {@link Check}. */
public record HealthReport(List<Finding> findings) {

  /** The verdict in one word. */
  public enum Status {
    HEALTHY,
    UNKNOWN,
    DEGRADED,
    CRITICAL;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public HealthReport {
    findings =
        findings.stream()
            .sorted(Comparator.comparing(one -> Check.withId(one.kind().check())))
            .toList();
  }

  public Status status() {
    Severity worst =
        findings.stream()
            .map(one -> one.kind().severity())
            .min(Comparator.naturalOrder())
            .orElse(Severity.NOTICE);
    return switch (worst) {
      case CRITICAL -> Status.CRITICAL;
      case PROBLEM, WARNING -> Status.DEGRADED;
      case UNKNOWN -> Status.UNKNOWN;
      case NOTICE -> Status.HEALTHY;
    };
  }

  /** See {@link FindingKind#isFault}. */
  public boolean hasFaults() {
    return findings.stream().anyMatch(one -> one.kind().isFault());
  }

  public boolean has(Check check) {
    return count(check) > 0;
  }

  public int count(Check check) {
    return findings.stream().filter(one -> one.is(check)).mapToInt(Finding::count).sum();
  }

  public List<Diagnosis> diagnoses() {
    return findings.stream()
        .collect(Collectors.groupingBy(Finding::kind, LinkedHashMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .map(one -> new Diagnosis(one.getKey(), one.getValue()))
        .toList();
  }

  public HealthReport only(Predicate<Finding> wanted) {
    return new HealthReport(findings.stream().filter(wanted).toList());
  }

  public HealthReport withoutNotices() {
    return only(one -> one.kind().severity() != Severity.NOTICE);
  }

  public HealthReport plus(List<Finding> more) {
    return new HealthReport(Stream.concat(findings.stream(), more.stream()).toList());
  }

  /** Keeps only the number of the findings about hidden subjects, so the status stays the same. */
  public HealthReport hiding(Predicate<Subject> hidden) {
    List<Finding> counted = new ArrayList<>();
    for (Diagnosis one : only(finding -> hidden.test(finding.subject())).diagnoses()) {
      FindingKind kind =
          one.kind()
              .withTexts(
                  "This affects other users of the cluster.",
                  "An administrator can see the details.",
                  "");
      counted.add(
          new Finding(
              kind,
              Subject.CLUSTER,
              one.count(),
              one.count() + " in topics or groups that you may not describe"));
    }
    return only(finding -> !hidden.test(finding.subject())).plus(counted);
  }

  /** Keeps the first findings of each kind, and replaces the others with one that counts them. */
  public HealthReport limitedTo(int perKind) {
    List<Finding> kept = new ArrayList<>();
    for (Diagnosis one : diagnoses()) {
      one.findings().stream().limit(perKind).forEach(kept::add);
      int others = one.findings().stream().skip(perKind).mapToInt(Finding::count).sum();
      if (others > 0) {
        kept.add(new Finding(one.kind(), Subject.CLUSTER, others, "and " + others + " more"));
      }
    }
    return new HealthReport(kept);
  }
}
