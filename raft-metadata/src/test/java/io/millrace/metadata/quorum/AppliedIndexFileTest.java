package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppliedIndexFileTest {
  @Test
  void storingAnIndex_needsNoFurtherSpace(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("applied-index");
    try (AppliedIndexFile index = AppliedIndexFile.open(file)) {
      long size = Files.size(file);
      assertThat(index.stored()).isEqualTo(AppliedIndexFile.NONE);

      index.advance(1);
      index.advance(2);
      assertThat(file).hasSize(size);

      index.reset();
      assertThat(file).hasSize(size);
    }
  }
}
