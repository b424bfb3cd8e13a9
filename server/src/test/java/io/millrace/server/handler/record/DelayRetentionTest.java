package io.millrace.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.LogConfig;
import org.junit.jupiter.api.Test;

class DelayRetentionTest {
  private static final LogConfig LOG = LogConfig.DEFAULT;
  private static final long NOW = 1_700_000_000_000L;

  @Test
  void recordThatExpiresBeforeItIsDue_isRefused() {
    long due = NOW + 1_000;
    long oldest = due - LOG.retentionMs();

    assertThat(DelayRetention.problem(oldest, due, NOW, LOG)).isNull();
    assertThat(DelayRetention.problem(oldest - 1, due, NOW, LOG)).contains("retention.ms");
  }

  @Test
  void oldRecordThatIsDue_isAccepted() {
    assertThat(DelayRetention.problem(1, NOW, NOW, LOG)).isNull();
  }
}
