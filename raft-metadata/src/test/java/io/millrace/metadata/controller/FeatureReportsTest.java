package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class FeatureReportsTest {
  private static final Map<String, Integer> NEW = Map.of("millrace.next", 1);
  private final FeatureReports reports = new FeatureReports();

  @Test
  void report_endsWithItsConnection() {
    reports.add(1, 7, NEW);
    reports.add(2, 7, NEW);

    reports.connectionLost(1);
    assertThat(reports.of(7)).isEqualTo(NEW);
    reports.connectionLost(2);
    assertThat(reports.of(7)).isEmpty();
  }

  @Test
  void lateReportOfAFormerProcess_doesNotHideARollback() {
    reports.add(2, 7, Map.of());
    reports.add(1, 7, NEW);

    assertThat(reports.of(7)).isEmpty();
  }
}
