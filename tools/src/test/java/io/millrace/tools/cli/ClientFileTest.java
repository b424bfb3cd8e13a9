package io.millrace.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientFileTest {
  @Test
  void lookupOrder_isEnvironmentThenCurrentDirectoryThenHome(@TempDir Path here, @TempDir Path home)
      throws IOException {
    assertThat(ClientFile.find(Map.of(), here, home)).isNull();
    for (Path directory : List.of(home.resolve(".config/millrace"), here.resolve("security"))) {
      Path file = Files.createFile(Files.createDirectories(directory).resolve(ClientFile.NAME));
      assertThat(ClientFile.find(Map.of(), here, home)).isEqualTo(file);
    }
    assertThat(ClientFile.find(Map.of("MILLRACE_CLIENT_CONFIG", "mine"), here, home))
        .isEqualTo(Path.of("mine"));
    assertThat(ClientFile.find(Map.of("MILLRACE_CLIENT_CONFIG", ""), here, home)).isNull();
  }
}
