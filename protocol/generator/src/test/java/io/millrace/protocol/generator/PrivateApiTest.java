package io.millrace.protocol.generator;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivateApiTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"apiKey": 20900}                                                  | has no guard
          {"apiKey": 20900, "needs": []}                                     | has no guard
          {"apiKey": 20900, "needs": [{"operation": "Read", "on": "Topic"}]} | must be "named"
          {"apiKey": 93, "needs": "superUser"}                               | 20000 to 20999
          """)
  void invalidSchema_failsTheBuild(String json, String reason) {
    assertThatThrownBy(() -> PrivateApi.parse("Example", json))
        .hasMessageContainingAll("Example", reason);
  }

  @Test
  void twoApisWithOneKey_failTheBuild() throws IOException {
    String json = "{\"apiKey\": 20900, \"needs\": \"superUser\"}";
    var requests =
        List.of(PrivateApi.parse("One", json).request(), PrivateApi.parse("Two", json).request());

    assertThatThrownBy(() -> new ApiWriter(requests))
        .hasMessage("OneRequest and TwoRequest both have the key 20900");
  }
}
