package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigProvidersTest {
  private final Properties file = new Properties();
  private final ConfigProviders providers = new ConfigProviders(file, Map.of("A", "$1"));
  @TempDir Path directory;

  @BeforeEach
  void declare() throws IOException {
    file.setProperty("config.providers", "env, file,dir");
    Map.of("env", "EnvVar", "file", "File", "dir", "Directory")
        .forEach(
            (name, type) ->
                file.setProperty(
                    "config.providers." + name + ".class",
                    "org.apache.kafka.common.config.provider." + type + "ConfigProvider"));
    Files.writeString(directory.resolve("f"), "k=hunter2\n");
  }

  @Test
  void absoluteDirectoryFromAProvider_staysAbsolute() throws IOException {
    Files.writeString(directory.resolve("where"), directory.toString());
    file.setProperty("log.dirs", "${dir:" + directory + ":where}");

    StorageConfig.locate(file, directory.resolve("home"));

    assertThat(file.getProperty("log.dirs")).isEqualTo(directory.toString());
  }

  @Test
  void placeholdersOfListedProviders_areFilledIn() {
    assertThat(
            providers.resolve(
                "x",
                "${env:A} ${other:A} ${file:%s/f:k} ${dir:%s:f}".formatted(directory, directory)))
        .isEqualTo("$1 ${other:A} hunter2 k=hunter2");
  }

  @Test
  void missingAndForbiddenValues_areErrors() throws IOException {
    Path allowed = Files.createDirectory(directory.resolve("allowed"));
    file.setProperty("config.providers.dir.param.allowed.paths", allowed.toString());
    file.setProperty("config.providers.env.param.allowlist.pattern", "B");

    assertThatThrownBy(() -> providers.resolve("x", "${env:B}"))
        .hasMessageContaining("B is not set");
    assertThatThrownBy(() -> providers.resolve("x", "${env:A}"))
        .hasMessageContaining("does not allow");
    assertThatThrownBy(() -> providers.resolve("x", "${dir:" + allowed + ":../f}"))
        .hasMessageContaining("does not allow");
  }

  @Test
  void invalidValue_isShownAsItsPlaceholder() {
    file.setProperty("node.id", "${file:" + directory + "/f:k}");

    assertThatThrownBy(() -> NodeConfig.from(file))
        .hasMessageContaining("${file:")
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }
}
