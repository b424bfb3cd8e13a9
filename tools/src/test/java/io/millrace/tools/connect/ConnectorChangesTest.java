package io.millrace.tools.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.api.Presets;
import io.millrace.connect.postgres.SourceConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Updating or deleting a connector leaves alone what others have in its database. */
class ConnectorChangesTest {
  private static final String URL = "postgresql://app@localhost/shop";

  @ParameterizedTest
  @CsvSource({
    "collection.name.format=customers, false",
    "connection.url=jdbc:postgresql://localhost/other, false",
    "topics=refunds, false",
    "collection.name.format=copy, true",
    "tasks.max=2, true"
  })
  void update_keepsTruncationOnlyForTheSameCopy(String setting, boolean isKept) {
    Map<String, String> stored =
        Presets.toJdbc(URL, List.of("orders"), "copy", List.of("id"), true);
    stored.put("truncate.enabled", "true");
    ConfigOptions changes = CommandLine.populateCommand(new ConfigOptions(), "--set", setting);

    assertThat(changes.keptFrom(stored).containsKey("truncate.enabled")).isEqualTo(isKept);
  }

  @Test
  void cleanUp_dropsOnlyTheConnectorsOwnPublication() {
    Map<String, String> config = Presets.fromPostgres("shop", URL, List.of("orders"), true);
    config.put("name", "shop");
    assertThat(new SourceConfig(config).cleanUp())
        .contains("DROP PUBLICATION IF EXISTS millrace_shop;");

    config.remove("publication.name");
    assertThat(new SourceConfig(config).cleanUp().get(1))
        .startsWith("--")
        .contains("dbz_publication");
  }
}
