package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpConfigTest {
  private static HttpConfig read(String key, String value) {
    Properties file = new Properties();
    file.setProperty("listeners", "PLAINTEXT://localhost:9092,USERS://localhost:9094");
    file.setProperty(
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
    file.setProperty(key, value);
    return HttpConfig.of(NodeConfig.from(file));
  }

  @Test
  void defaults_areLoopbackAndTheBestSecuredListener() {
    HttpConfig config = read("node.id", "1");

    assertThat(config.address()).hasToString("HTTP://localhost:8092");
    assertThat(config.clientListener()).hasToString("USERS://localhost:9094");
    assertThat(read("http.client.listener.name", "plaintext").clientListener())
        .hasToString("PLAINTEXT://localhost:9092");
  }

  @ParameterizedTest
  @CsvSource({
    "http.listener,8092",
    "http.listener,http://localhost:80",
    "http.listener,localhost:70000",
    "http.client.listener.name,OTHER"
  })
  void badValue_isRefusedWithItsKey(String key, String value) {
    assertThatThrownBy(() -> read(key, value)).hasMessageContainingAll(key, value);
  }
}
