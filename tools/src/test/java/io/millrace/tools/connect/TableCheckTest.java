package io.millrace.tools.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.api.Presets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableCheckTest {
  private static final String URL = "postgresql://app@db/shop";
  private static final List<String> TABLES = List.of("public.orders", "sales.Items");
  private static final String TYPO =
      "the database has no table public.ordres (did you mean public.orders?)";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "public.orders, sales.items",
        "public\\.(orders|x)",
        "sales.\\w{1,9}",
        "${file:f:k}",
        ""
      })
  void listThatMatchesOrCannotBeChecked_isAccepted(String list) {
    assertThat(TableCheck.compare(source(list), TABLES)).isEmpty();
  }

  @Test
  void sourceWithoutAnyTable_isRefusedUnlessItCanWaitForOne() {
    Map<String, String> config = source("public.ordres");
    assertThatThrownBy(() -> TableCheck.compare(config, TABLES)).hasMessage(TYPO);

    config.remove("publication.autocreate.mode");
    assertThat(TableCheck.compare(config, TABLES)).containsExactly(TYPO);
  }

  @Test
  void oneMissingTableOfSeveral_isAWarning() {
    assertThat(TableCheck.compare(source("sales.items,public.ordres"), TABLES))
        .containsExactly(TYPO);
  }

  @Test
  void missingTableOfASink_isAWarningUnlessTheSinkCreatesIt() {
    assertThat(TableCheck.compare(sink("items"), TABLES)).isEmpty();
    assertThat(TableCheck.compare(sink("${topic}"), TABLES)).isEmpty();
    Map<String, String> config = sink("public.ordres");
    assertThat(TableCheck.compare(config, TABLES)).containsExactly(TYPO);

    config.put("schema.evolution", "basic");
    assertThat(TableCheck.compare(config, TABLES)).isEmpty();
  }

  private static Map<String, String> source(String list) {
    Map<String, String> config = Presets.fromPostgres("shop", URL, List.of(), false);
    config.put("table.include.list", list);
    return config;
  }

  private static Map<String, String> sink(String table) {
    return Presets.toJdbc(URL, List.of("topic"), table, List.of(), false);
  }
}
