package io.millrace.console.api;

import io.millrace.health.Check;
import io.millrace.health.Finding;
import io.millrace.health.HealthReport;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Presents a health report topic by topic. A group that is behind does not make its topic
 * unhealthy.
 */
final class TopicStates {

  private final Map<String, List<Finding>> byTopic;
  private final boolean isStale;

  TopicStates(HealthReport report) {
    byTopic =
        report.withoutNotices().findings().stream()
            .filter(one -> one.subject().group().isEmpty())
            .collect(Collectors.groupingBy(one -> one.subject().topic()));
    isStale = report.has(Check.NO_CONTROLLER) || report.has(Check.BROKER_SILENT);
  }

  HealthReport.Status of(String topic) {
    List<Finding> findings = byTopic.getOrDefault(topic, List.of());
    return findings.isEmpty() && isStale
        ? HealthReport.Status.UNKNOWN
        : new HealthReport(findings).status();
  }
}
