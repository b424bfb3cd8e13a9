package io.millrace.metadata.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Release 292c6e8 wrote the snapshot after it applied the entry. Of the entry's five commands, one
 * has a stale revision, one a stale term, and one a key that is too long.
 */
class FormatZeroTest {
  private final AppliedLog log = new AppliedLog(10);

  @Test
  void entry_givesTheStateThatTheReleaseHad() throws IOException {
    assertThat(FormatZero.apply(2, read("entry"), log)).isTrue();

    for (KvSnapshot snapshot :
        List.of(log.snapshot(), KvSnapshot.readFrom(new ByteArrayInputStream(read("snapshot"))))) {
      assertThat(snapshot.view().revision()).isEqualTo(2);
      assertThat(snapshot.state().entries().values())
          .extracting(e -> e.getKey() + "=" + e.getValue().toStringUtf8() + "@" + e.getRevision())
          .containsExactly("/a=2@2", "/c=1@1");
    }
  }

  @Test
  void commandOfTheCurrentFormat_isLeftAlone() {
    assertThat(
            FormatZero.apply(2, KvFormat.command(2, 0).addDeletes("/a").build().toByteArray(), log))
        .isFalse();
  }

  @Test
  void incompleteSnapshot_isRefused() throws IOException {
    byte[] whole = read("snapshot");
    for (int length = 0; length < whole.length; length++) {
      var in = new ByteArrayInputStream(whole, 0, length);
      assertThatIOException().isThrownBy(() -> KvSnapshot.readFrom(in));
    }
  }

  private static byte[] read(String name) throws IOException {
    return Files.readAllBytes(Path.of("src/test/resources/releases/292c6e8-" + name + ".bin"));
  }
}
