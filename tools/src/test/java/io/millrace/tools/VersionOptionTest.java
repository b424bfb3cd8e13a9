package io.millrace.tools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionOptionTest {
  @ParameterizedTest
  @ValueSource(strings = {"--version", "topics --version", "topics create -V", "node start -V"})
  void version_isPrintedAtEveryLevel(String line) {
    String[] args = line.split(" ");
    var out = new StringWriter();

    assertThat(Main.commandLineFor(args).setOut(new PrintWriter(out)).execute(args)).isZero();
    assertThat(out.toString()).startsWith("millrace ");
  }
}
