package io.millrace.tools.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewNodeNoticeTest {
  @TempDir Path directory;

  @Test
  void node_isNewUntilItsDirectoryHasData() throws IOException {
    Path data = directory.resolve("data");
    String notice = "This node is new and empty. Its data is in " + data + ".";
    assertThat(NewNodeNotice.of(data, null, false)).isEqualTo(notice);

    Files.createDirectory(data);
    assertThat(NewNodeNotice.of(data, null, false)).isEqualTo(notice);

    Files.createDirectory(data.resolve("lost+found"));
    assertThat(NewNodeNotice.of(data, null, false)).isEqualTo(notice);

    Files.createDirectory(data.resolve("__metadata"));
    assertThat(NewNodeNotice.of(data, null, false)).isNull();
  }
}
