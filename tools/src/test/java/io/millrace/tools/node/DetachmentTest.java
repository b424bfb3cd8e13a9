package io.millrace.tools.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DetachmentTest {

  @TempDir private Path programs;

  @ParameterizedTest
  @ValueSource(strings = {"setsid", "perl"})
  void command_leadsItsOwnProcessGroup_andKeepsThePid(String program) throws IOException {
    assertPrintsItsPid(program, "kill -0 -- -$$ && echo $$");
  }

  @Test
  void withOnlyAShell_theCommandIgnoresTheSignalsOfATerminal() throws IOException {
    assertPrintsItsPid("sh", "kill -INT $$ && kill -HUP $$ && echo $$");
  }

  private void assertPrintsItsPid(String onlyProgram, String script) throws IOException {
    Optional<String> installed = Detachment.find(onlyProgram, "/usr/bin:/bin");
    assumeTrue(installed.isPresent(), onlyProgram + " is not installed");
    Files.createSymbolicLink(programs.resolve(onlyProgram), Path.of(installed.orElseThrow()));
    List<String> command = new ArrayList<>(Detachment.prefix(programs.toString()));
    command.addAll(List.of("bash", "-c", script));

    Process process = new ProcessBuilder(command).start();

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
        .isEqualTo(process.pid() + "\n");
  }
}
