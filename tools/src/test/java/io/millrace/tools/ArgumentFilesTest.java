package io.millrace.tools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArgumentFilesTest {
  @TempDir Path directory;

  private static List<String> expanded(String... arguments) {
    return Main.commandLineFor(arguments).parseArgs(arguments).expandedArgs();
  }

  @Test
  void fileOfOptions_isExpanded_butAMessageIsNot() throws IOException {
    String options = "@" + Files.writeString(directory.resolve("args"), "# urgent\n--priority 9\n");
    String notes = "@" + Files.writeString(directory.resolve("notes"), "one two\n");

    assertThat(expanded("queue", "send", "jobs", options)).endsWith("--priority", "9");
    assertThat(expanded("queue", "send", "jobs", "--", options)).endsWith(options);
    assertThat(expanded("queue", "send", "jobs", notes, "@@a")).endsWith(notes, "@@a");
    assertThat(expanded("topics", "describe", notes)).endsWith("one", "two");
  }
}
