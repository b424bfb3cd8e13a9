package io.millrace.tools.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProjectTemplateTest {
  @TempDir private Path directory;

  @Test
  void project_hasTheGivenNames_andIsNeverOverwritten() throws IOException {
    Path kit = Files.writeString(directory.resolve("kit.jar"), "kit");
    Path project = directory.resolve("new/billing");

    new ProjectTemplate("billing", "com.acme", "a:1,[::1]:2").write(project, kit);

    assertThatThrownBy(() -> new ProjectTemplate("other", "example", "a:1").write(project, kit))
        .hasMessageContaining("is not an empty directory");
    assertThat(project.resolve("src/main/java/com/acme/Main.java"))
        .content()
        .startsWith("package com.acme;");
    assertThat(project.resolve("src/main/resources/streams.properties"))
        .content()
        .contains("application.id=billing", "=a:1,[::1]:2", "=exactly_once_v2");
    assertThat(project.resolve("lib/millrace-testkit.jar")).hasContent("kit");
  }

  @ParameterizedTest
  @CsvSource({
    "my app, example, a:1, 'my app'",
    "app, com.new, a:1, com.new",
    "app, ../up, a:1, ../up",
    "app, example, broker, HOST:PORT"
  })
  void valueThatWouldBreakTheProject_isRejected(
      String id, String javaPackage, String brokers, String message) {
    assertThatThrownBy(() -> new ProjectTemplate(id, javaPackage, brokers))
        .hasMessageContaining(message);
  }
}
