package io.millrace.tools.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ConfigFileTest {

  @TempDir Path directory;

  @Test
  void relativeDirectories_areBesideTheFile() throws IOException {
    assertThat(logDirs("log.dirs=cluster/node-1, /data/b", Map.of()))
        .containsExactly(directory.resolve("cluster/node-1"), Path.of("/data/b"));
    assertThat(logDirs("node.id=1", Map.of())).containsExactly(directory.resolve("data"));
  }

  @Test
  void relativeDirectoriesOnTheCommandLine_areInTheCurrentDirectory() throws IOException {
    assertThat(logDirs("log.dirs=a", Map.of("log.dirs", "b")))
        .containsExactly(Path.of("b").toAbsolutePath());
  }

  /** Otherwise a node that is started after the quickstart would seem to have lost its topics. */
  @Test
  void defaultDirectory_isSeparateFromThatOfTheQuickstart() {
    CommandLine quickstart = new CommandLine(new QuickstartCommand());
    quickstart.parseArgs();
    Path ofQuickstart = quickstart.getCommandSpec().findOption("--data-dir").getValue();

    Path ofNode = ConfigFile.load(null, Map.of()).storage().metadataDir().toAbsolutePath();

    assertThat(ofQuickstart).isEqualTo(QuickstartCommand.DATA); // the hint of 'node start' uses it
    assertThat(ofQuickstart.toAbsolutePath().startsWith(ofNode)).isFalse();
    assertThat(ofNode.startsWith(ofQuickstart.toAbsolutePath())).isFalse();
  }

  private Iterable<Path> logDirs(String text, Map<String, String> overrides) throws IOException {
    Path file = Files.writeString(directory.resolve("node.properties"), text);
    return ConfigFile.load(file, overrides).storage().logDirs();
  }
}
