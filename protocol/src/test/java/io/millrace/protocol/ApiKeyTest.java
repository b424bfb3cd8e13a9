package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the list of APIs with Kafka's. */
class ApiKeyTest {

  static Stream<ApiKey> ofKafka() {
    return Arrays.stream(ApiKey.values()).filter(key -> !key.isPrivate());
  }

  @Test
  void supportedApis_matchKafka() {
    List<Short> kafkas =
        Arrays.stream(ApiKeys.values())
            .filter(ApiKeys::hasValidVersion)
            .map(key -> key.id)
            .sorted()
            .toList();

    assertThat(ofKafka().map(ApiKey::id).toList()).isEqualTo(kafkas);
  }

  @ParameterizedTest
  @MethodSource("ofKafka")
  void everyApi_hasKafkasNameVersionsAndListeners(ApiKey key) {
    ApiKeys kafkas = ApiKeys.forId(key.id());

    assertThat(key.name()).isEqualTo(kafkas.name());
    assertThat(key.apiName()).isEqualTo(kafkas.name);
    assertThat(key.lowestVersion()).isEqualTo(kafkas.oldestVersion());
    assertThat(key.highestVersion()).isEqualTo(kafkas.latestVersion(false));
    assertThat(key.highestUnstableVersion()).isEqualTo(kafkas.latestVersion(true));
    assertThat(key.isBrokerApi()).isEqualTo(kafkas.inScope(ListenerType.BROKER));
    assertThat(key.isControllerApi()).isEqualTo(kafkas.inScope(ListenerType.CONTROLLER));
    assertThat(ApiKey.forId(key.id())).isEqualTo(key);
  }

  @ParameterizedTest
  @MethodSource("ofKafka")
  void everyVersion_hasKafkasHeaders(ApiKey key) {
    ApiKeys kafkas = ApiKeys.forId(key.id());

    for (short version = key.lowestVersion(); version <= key.highestUnstableVersion(); version++) {
      assertThat(key.requestHeaderVersion(version)).isEqualTo(kafkas.requestHeaderVersion(version));
      assertThat(key.responseHeaderVersion(version))
          .isEqualTo(kafkas.responseHeaderVersion(version));
    }
  }

  @Test
  void unstableVersion_isNotInTheSupportedRange() {
    assertThat(ApiKey.INIT_PRODUCER_ID.versions()).isEqualTo(ApiVersionRange.of(0, 5));
    assertThat(ApiKey.INIT_PRODUCER_ID.highestUnstableVersion()).isEqualTo((short) 6);
  }

  @Test
  void unusedNumber_isNotAnApi() {
    assertThat(ApiKey.forId((short) -1)).isNull();
    assertThat(ApiKey.forId((short) 4)).isNull();
    assertThat(ApiKey.forId(Short.MAX_VALUE)).isNull();
  }
}
