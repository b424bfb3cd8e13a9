package io.millrace.tools.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.tools.node.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsFileTest {
  @TempDir Path directory;

  private List<Path> logDirs(String value) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("node.properties"), "\uFEFFlog.dirs=" + value + " \r\n");
    return ConfigFile.load(file, Map.of()).storage().logDirs();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"a,~/b\"", "'a', \"~/b\"", "a,~/b"})
  void quotesAndTilde_areReadAsInAShell(String value) throws IOException {
    assertThat(logDirs(value))
        .containsExactly(directory.resolve("a"), TypedPaths.home().resolve("b"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a # big disk",
        "\"a",
        "$HOME/a",
        "${DATA}/a",
        "~kafka/a",
        "C:\\data",
        "data\\node1",
        "/a;/b"
      })
  void unclearDirectory_isRefused(String value) {
    assertThatThrownBy(() -> logDirs(value)).hasMessageContaining("log.dirs would create");
  }

  @Test
  void existingDirectoryWithQuotesInItsName_isStillUsed() throws IOException {
    Path existing = Files.createDirectory(directory.resolve("\"a\""));

    assertThat(logDirs("\"a\"")).containsExactly(existing);
  }

  @Test
  void surprisingLines_keepTheirMeaningAndCauseWarnings() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("f"),
            "a=1\na=2\nb=\"x\"\nc=x # y\nsasl.password=x #y\nd=a\\b\ne=a\\\\b\n");
    List<String> warnings = new ArrayList<>();

    assertThat(SettingsFile.read(file, warnings::add))
        .containsEntry("a", "2")
        .containsEntry("b", "\"x\"");
    assertThat(warnings)
        .hasSize(4)
        .asString()
        .contains("a is set more than once", "value of b", "value of c", "line 6 has a backslash");
  }
}
