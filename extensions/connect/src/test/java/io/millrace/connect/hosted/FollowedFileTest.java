package io.millrace.connect.hosted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowedFileTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"rename,false", "rename,true", "copy,false", "copy,true", "delete,false"})
  void rotation_losesAndRepeatsNoLine(String kind, boolean restarts) throws IOException {
    Path log = Files.writeString(directory.resolve("app.log"), "größe\n");
    try (FollowedFile first = new FollowedFile(log, 0, "")) {
      FollowedFile.Line last = first.read(10).get(0);
      Files.writeString(log, "unread\nunfinished", StandardOpenOption.APPEND);
      switch (kind) {
        case "rename" -> Files.move(log, directory.resolve("app.log.1"));
        case "copy" -> Files.copy(log, directory.resolve("app-monday.log"));
        default -> Files.delete(log);
      }
      Files.writeString(log, "a line that is longer than the old file\n");

      try (FollowedFile next = restarts ? new FollowedFile(log, last.end(), last.head()) : first) {
        assertThat(drain(next))
            .containsExactly("unread", "unfinished", "a line that is longer than the old file");
      }
    }
  }

  @Test
  void line_waitsForItsEnd() throws IOException {
    String longLine = "x".repeat(3_000_000);
    Path log = Files.writeString(directory.resolve("app.log"), "a\r\n\nb\r" + longLine + "\nc\r");
    try (FollowedFile file = new FollowedFile(log, 0, "")) {
      assertThat(drain(file)).containsExactly("a", "", "b", longLine);
      Files.writeString(log, "\nd", StandardOpenOption.APPEND);
      assertThat(drain(file)).containsExactly("c");
    }
  }

  @Test
  void missingFileAndEndlessLine_areErrors() throws IOException {
    Path log = directory.resolve("app.log");
    try (FollowedFile file = new FollowedFile(log, 0, "")) {
      assertThatThrownBy(() -> file.read(1)).isInstanceOf(NoSuchFileException.class);
      Files.write(log, new byte[17 << 20]);
      assertThatThrownBy(() -> file.read(1)).hasMessageContaining("is longer than 16777216 bytes");
    }
  }

  private static List<String> drain(FollowedFile file) throws IOException {
    List<String> texts = new ArrayList<>();
    for (List<FollowedFile.Line> lines; !(lines = file.read(2)).isEmpty(); ) {
      lines.forEach(line -> texts.add(line.text()));
    }
    return texts;
  }
}
