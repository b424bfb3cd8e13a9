package io.millrace.connect.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingNamesTest {
  private static final Set<String> DECLARED =
      Set.of("tasks.max", "topics", "topics.regex", "iceberg.catalog", "warehouse.catalog");

  @ParameterizedTest
  @CsvSource({
    "task.max, did you mean tasks.max?",
    "topics.regx, did you mean topics.regex?",
    "warehouse.catalog.uri, may ignore it"
  })
  void undeclaredName_isOnlyAWarning(String key, String warning) {
    Review review = check(key);

    assertThat(review.warnings()).singleElement().asString().contains(warning);
    assertThat(review.typos()).isEmpty();
    assertThat(review.refusals()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "iceberg.catalog.uri",
        "iceberg.kafka.bootstrap.servers",
        "iceberg.table.shop.sales.id-columns",
        "iceberg.tables.write-props.write.format.default"
      })
  void nameThatIsPassedOn_isNotMentioned(String key) {
    assertThat(check(key)).isEqualTo(Review.empty());
  }

  private static Review check(String key) {
    Review review = Review.empty();
    SettingNames.check(List.of(key), DECLARED, review);
    return review;
  }
}
