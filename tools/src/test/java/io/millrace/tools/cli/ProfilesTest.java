package io.millrace.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProfilesTest {
  private final PrintWriter quiet = new PrintWriter(new StringWriter());
  @TempDir Path directory;

  @Test
  void profile_isPrivate_andKeepsItsOtherSettings() throws IOException {
    Profiles profiles = new Profiles(directory.resolve("new"));
    profiles.save(
        "prod",
        Map.of("bootstrap.servers", "localhost", "client.id", "Zürich", "acks", "1"),
        List.of(),
        quiet);
    Path file = profiles.save("prod", Map.of("linger.ms", "5"), List.of("acks"), quiet);

    assertThat(profiles.read("prod"))
        .isEqualTo(
            Map.of("bootstrap.servers", "localhost", "client.id", "Zürich", "linger.ms", "5"));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void misspeltSettingToRemove_isNamed() throws IOException {
    StringWriter warnings = new StringWriter();

    new Profiles(directory)
        .save(
            "prod",
            Map.of("bootstrap.servers", "localhost", "acks", "1"),
            List.of("akcs"),
            new PrintWriter(warnings));

    assertThat(warnings.toString()).contains("has no setting akcs. Did you mean acks?");
  }

  @Test
  void profileThatIsALink_staysOne() throws IOException {
    Path target = Files.writeString(directory.resolve("shared"), "bootstrap.servers=localhost");
    Path link = Files.createSymbolicLink(directory.resolve("prod.properties"), target);

    new Profiles(directory).save("prod", Map.of("linger.ms", "5"), List.of(), quiet);

    assertThat(link).isSymbolicLink();
    assertThat(target).content().contains("linger.ms=5");
  }

  @Test
  void wrongNameOrSetting_savesNothing() {
    Profiles profiles = new Profiles(directory);

    assertThatThrownBy(() -> profiles.save("a/b", Map.of(), List.of(), quiet))
        .hasMessageContaining("'a/b'");
    assertThatThrownBy(
            () ->
                profiles.save(
                    "a",
                    Map.of("bootstrap.servers", "localhost", "lingr.ms", "1"),
                    List.of(),
                    quiet))
        .hasMessageContaining("linger.ms");
    assertThat(profiles.names()).isEmpty();
  }
}
