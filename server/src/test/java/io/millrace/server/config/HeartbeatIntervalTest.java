package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatIntervalTest {
  @ParameterizedTest
  @CsvSource({"100,100", "1000,1000", "9000,2000"})
  void interval_isAtMostAThirdOfTheSession(String configured, long used) {
    Properties properties = new Properties();
    properties.setProperty("broker.heartbeat.interval.ms", configured);

    assertThat(NodeConfig.from(properties).quorum().heartbeatInterval()).hasMillis(used);
  }
}
