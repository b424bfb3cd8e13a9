package io.millrace.client.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RootCauseTest {
  @Test
  void innermostCause_isShownWithoutSuppressedExceptions() {
    assertThat(
            RootCause.of(
                "a.Outer: x\n\tat a.B.c\nCaused by: a.b.Inner: no table a.B\n\tSuppressed: a.S\n\tCaused by: a.T: y"))
        .isEqualTo("Inner: no table a.B");
  }

  @Test
  void networkError_keepsTheExceptionThatNamesTheAddress() {
    assertThat(
            RootCause.of("a.Sql: db:5432 is down\nCaused by: java.net.ConnectException: refused"))
        .isEqualTo("Sql: db:5432 is down (ConnectException: refused)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:x://db/a?password=hunter2&b=c",
        "x://me:a@hunter2@db/a",
        "jdbc:x://db:1;user=a@b;PWD={a;hunter2}",
        "password=\"a hunter2\";"
      })
  void passwords_areHidden(String message) {
    assertThat(RootCause.of("a.Sql: " + message)).contains("[hidden]").doesNotContain("hunter2");
  }
}
