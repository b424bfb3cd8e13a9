package io.millrace.log.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RenamesTest {
  @TempDir private Path root;

  @Test
  void renameInSteps_hasTheResultOfAnAtomicOne() throws IOException {
    Files.createDirectories(root.resolve("a/inner"));
    Files.writeString(root.resolve("a/inner/cleaned"), "new");
    Files.writeString(root.resolve("a/log"), "old");

    Renames.inSteps(root.resolve("a"), root.resolve("b"));
    Renames.inSteps(root.resolve("b/inner/cleaned"), root.resolve("b/log"));

    assertThat(root.toFile().list()).containsExactly("b");
    assertThat(root.resolve("b").toFile().list()).containsExactlyInAnyOrder("inner", "log");
    assertThat(root.resolve("b/log")).hasContent("new");
  }
}
