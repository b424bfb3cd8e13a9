package io.millrace.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads the test sources, because no class path has the tests of all modules. */
class OneFixtureTest {
  private static final Pattern DIRECT_START = Pattern.compile("\\bNode\\s*(\\.|::)start\\b");

  @Test
  void onlyTestsOfTheStartItself_bypassEmbeddedCluster() throws IOException {
    List<String> direct = new ArrayList<>();
    for (Path source : testSources()) {
      if (DIRECT_START.matcher(Files.readString(source)).find()) {
        direct.add(String.valueOf(source.getFileName()).replace(".java", ""));
      }
    }

    assertThat(direct)
        .as("tests that start nodes without EmbeddedCluster")
        .containsExactlyInAnyOrder(
            // These check what a start reports when it fails or has to wait.
            "DivergedHistoryTest",
            "ListenerHostsTest",
            "MemorySetupTest",
            "NodeStartTest",
            "ReleaseDataTest",
            "WaitingNodeTest",
            // This one cuts the power of nodes that are still starting.
            "Machine");
  }

  private static List<Path> testSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String parent : List.of("..", "../extensions")) {
      try (Stream<Path> modules = Files.list(Path.of(parent))) {
        for (Path root :
            modules.map(one -> one.resolve("src/test/java")).filter(Files::exists).toList()) {
          try (Stream<Path> files = Files.walk(root)) {
            files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
          }
        }
      }
    }
    return sources;
  }
}
