package io.millrace.client.search;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FieldConditionTest {
  private static final byte[] ORDER =
      """
      {"id": 9007199254740993, "customer": {"name": "M\\u00fcller", "zip": "007"}, "total": 1.5e2,
       "items": [{"sku": "a"}, {"sku": "b=c"}], "log.level": "warn", "paid": true, "note": null,
       "day": "2026-03-01"}
      """
          .getBytes(UTF_8);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id=9007199254740993",
        "customer.name=Müller",
        "$.customer.name == \"Müller\"",
        "customer.name='Müller'",
        "customer.name~MÜL",
        "customer.zip<10",
        "total=150",
        "total>=150",
        "total>99",
        "items.sku=b=c",
        "log.level!=info",
        "paid=true",
        "note=null",
        "day<=2026-12"
      })
  void conditionThatHolds_matches(String condition) {
    assertThat(FieldCondition.parse(condition).isMetBy(ORDER)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id=9007199254740992",
        "name=Müller",
        "customer=Müller",
        "customer.name=müller",
        "customer.zip=7",
        "total>150",
        "total.net=150",
        "note>1",
        "note>2026-01",
        "missing!=1"
      })
  void otherCondition_doesNotMatch(String condition) {
    assertThat(FieldCondition.parse(condition).isMetBy(ORDER)).isFalse();
  }

  @Test
  void valueThatIsNotJson_doesNotMatch() {
    assertThat(List.of("", "a=1", "{\"a\":", "[1,", "{\0\0\0\1", "[".repeat(100_000)))
        .noneMatch(text -> FieldCondition.parse("a=1").isMetBy(text.getBytes(UTF_8)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "name", "=1", "items[0].sku=a", "a=>1", "a<>1", "a !== 1", "a=~b"})
  void malformedCondition_isRefusedWithAnExample(String condition) {
    assertThatThrownBy(() -> FieldCondition.parse(condition))
        .hasMessageContaining("such as customer.city=Bern");
  }
}
