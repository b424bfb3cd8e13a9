package io.millrace.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextFilesTest {
  @TempDir Path directory;

  private static InputStream bytes(String latin1) {
    return new ByteArrayInputStream(latin1.getBytes(ISO_8859_1));
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-8,true",
    "UTF-8,false",
    "UTF-16LE,true",
    "UTF-16LE,false",
    "UTF-16BE,true",
    "UTF-16BE,false",
    "UTF-32LE,true",
    "UTF-32BE,true"
  })
  void everyUnicodeEncoding_givesTheSameText(Charset charset, boolean marked) throws IOException {
    String text = "rack=Zürich 🐀\r\nb=2";
    Path file = Files.writeString(directory.resolve("f"), (marked ? "\uFEFF" : "") + text, charset);

    assertThat(TextFiles.read(file)).isEqualTo(text);
    assertThat(TextFiles.readSettings(file, warning -> {})).isEqualTo(text);
    assertThat(TextFiles.firstLine(file)).isEqualTo("rack=Zürich 🐀");
  }

  @Test
  void undecodableLine_isNamedButNotQuoted_afterTheGoodOnes() throws IOException {
    TextLines lines = TextLines.decode(bytes("a\r\nb\rsecrét\n"), null, 100);

    assertThat(lines.next()).isEqualTo("a");
    assertThat(lines.next()).isEqualTo("b");
    assertThatThrownBy(lines::next)
        .hasMessageContainingAll("line 3", "UTF-8")
        .hasMessageNotContaining("secr");
  }

  @Test
  void settingsInLatin1_areRead_withAWarningForValues() throws IOException {
    Path file = Files.writeString(directory.resolve("f"), "# Zürich\nrack=Genève\n", ISO_8859_1);
    List<String> warnings = new ArrayList<>();

    assertThat(TextFiles.readSettings(file, warnings::add)).isEqualTo("# Zürich\nrack=Genève\n");
    assertThat(warnings).singleElement().asString().contains("line 2");
  }

  @Test
  void longLine_isRefusedBeforeItIsRead_butCanBeSkipped() throws IOException {
    String text = "x".repeat(1_000_000) + "\nnext";
    InputStream in = bytes(text);
    assertThatThrownBy(TextLines.raw(in, 100)::next).hasMessageContainingAll("line 1", "100 bytes");
    assertThat(in.available()).isGreaterThan(900_000);

    TextLines lines = TextLines.raw(bytes(text), 100);
    lines.skipTo(2);
    assertThat(lines.next()).isEqualTo("next");
    assertThat(lines.next()).isNull();
  }

  @Test
  @Timeout(10)
  void shortFirstLine_isReturnedWithoutWaitingForMore() throws IOException {
    try (PipedOutputStream keyboard = new PipedOutputStream();
        InputStream in = new PipedInputStream(keyboard)) {
      keyboard.write("a\n".getBytes(UTF_8));

      assertThat(TextLines.raw(in, 100).next()).isEqualTo("a");
    }
  }
}
