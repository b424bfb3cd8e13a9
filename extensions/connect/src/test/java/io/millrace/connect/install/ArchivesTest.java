package io.millrace.connect.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArchivesTest {
  @TempDir private Path directory;

  @Test
  void entryOutsideTheDirectory_isRefused() throws IOException {
    for (String name :
        List.of(
            "../outside",
            "lib/../../outside",
            "..\\outside",
            directory.resolve("outside").toString())) {
      Path archive = zip(name);
      assertThatThrownBy(() -> unpack(archive)).hasMessageContaining("would be written outside");
    }
    assertThat(directory.resolve("outside")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(bytes = {TarArchiveEntry.LF_SYMLINK, TarArchiveEntry.LF_LINK})
  void link_isRefused(byte type) throws IOException {
    Path archive = directory.resolve("plugin.tar");
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(Files.newOutputStream(archive))) {
      TarArchiveEntry link = new TarArchiveEntry("lib", type);
      link.setLinkName("..");
      tar.putArchiveEntry(link);
      tar.closeArchiveEntry();
    }
    assertThatThrownBy(() -> unpack(archive)).hasMessageContaining("lib is a link");
  }

  @Test
  void contentAboveTheLimit_isRefused() throws IOException {
    Path archive = zip("a.jar", "b.jar", "c.jar");
    assertThatThrownBy(() -> unpack(archive)).hasMessageContaining("larger than 250 bytes");
  }

  @Test
  void archivesOfWindowsAndMacOs_giveOnlyTheirJars() throws IOException {
    unpack(zip("lib\\a.jar", "__MACOSX/lib/._a.jar"));
    assertThat(Archives.filesIn(directory.resolve("plugin")))
        .containsExactly(directory.resolve("plugin/lib/a.jar"));
  }

  @Test
  void zipWithARootEntryAndNamesInAWindowsCodePage_isUnpacked() throws IOException {
    unpack(zip(Charset.forName("IBM437"), "/", "a.jar", "Lizenz-für.txt"));
    assertThat(Archives.filesIn(directory.resolve("plugin")))
        .hasSize(2)
        .contains(directory.resolve("plugin/a.jar"));
  }

  @Test
  void namesThatDifferOnlyInAnAccent_areBothUnpacked() throws IOException {
    unpack(zip("é.jar", "ü.jar"));
    assertThat(Archives.filesIn(directory.resolve("plugin"))).hasSize(2);
  }

  @Test
  void jarThatEndsEarly_isCalledIncomplete() throws IOException {
    Path jar = zip("A.class");
    Installer.checkJar(jar);
    Files.write(jar, Arrays.copyOf(Files.readAllBytes(jar), 50));
    assertThatThrownBy(() -> Installer.checkJar(jar)).hasMessageContaining("not a complete jar");
  }

  @Test
  void archiveThatEndsEarly_isRefusedAtAnyLength() throws IOException {
    Path zip = zip("a.jar");
    Path tar = directory.resolve("plugin.tgz");
    Archives.pack(Map.of("a.jar", zip), tar);
    for (Path archive : List.of(zip, tar)) {
      unpack(archive);
      byte[] whole = Files.readAllBytes(archive);
      for (int length = 0; length < whole.length; length++) {
        Files.write(archive, Arrays.copyOf(whole, length));
        assertThatThrownBy(() -> unpack(archive)).hasMessageContaining("cannot unpack");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "acme-s3-10.5.1.zip,acme-s3",
    "my sink.TAR.GZ,my_sink",
    "sink (1).zip,sink",
    "sink.tar(2).gz,sink",
    "...zip,_.",
    "a-3.6.0.Final-plugin.tar.gz,a"
  })
  void plugin_isNamedAfterItsFileWithoutTheVersion(String file, String name) {
    assertThat(Installer.nameOf(Path.of(file))).isEqualTo(name);
  }

  private void unpack(Path archive) {
    Archives.unpack(archive, directory.resolve("plugin"), 250);
  }

  private Path zip(String... names) throws IOException {
    return zip(StandardCharsets.UTF_8, names);
  }

  private Path zip(Charset charset, String... names) throws IOException {
    Path archive = directory.resolve("plugin.zip");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive), charset)) {
      for (String name : names) {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(new byte[100]);
      }
    }
    return archive;
  }
}
