package io.millrace.log.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

final class DescriptorShortageTest {
  private static final String GERMAN = "Zu viele offene Dateien";

  private int free = 5;
  private final DescriptorShortage shortage =
      new DescriptorShortage(
          () -> {
            if (free == 0) {
              throw new FileSystemException("probe", null, GERMAN);
            }
            free--;
            return () -> free++;
          });

  @Test
  void shortageInAnotherLanguage_isRecognizedAndRemembered() {
    assertThat(shortage.caused(new FileSystemException("a", null, GERMAN))).isTrue();
    assertThat(free).isEqualTo(5);

    free = 1_000;
    assertThat(shortage.caused(new FileSystemException("b", null, GERMAN))).isTrue();
  }

  @Test
  void diskErrorDuringAShortage_staysADiskError() {
    assertThat(shortage.caused(new FileSystemException("a", null, "Eingabefehler"))).isFalse();
  }
}
