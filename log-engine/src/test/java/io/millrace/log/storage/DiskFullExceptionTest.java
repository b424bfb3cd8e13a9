package io.millrace.log.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

class DiskFullExceptionTest {
  @Test
  void nearlyFullDisk_isRecognizedInAnyLanguage() {
    assertThat(DiskFullException.of("write", new IOException("kein Platz"), 8192))
        .isInstanceOf(DiskFullException.class);
  }

  @Test
  void nameOfTheFile_doesNotCount() {
    assertThat(
            DiskFullException.of(
                "open", new FileSystemException("quota exceeded", null, "I/O error"), -1))
        .isNotInstanceOf(DiskFullException.class);
  }
}
