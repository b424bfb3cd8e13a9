package io.millrace.tools.streams;

import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes the files of a new project, from the resources next to this class. */
record ProjectTemplate(String applicationId, String javaPackage, String bootstrapServers) {
  /**
   * Words that a package name must not use. The JDK has this list in java.compiler, a module that a
   * runtime can lack.
   */
  private static final Pattern RESERVED =
      Pattern.compile(
          "^java\\b|\\b(abstract|assert|boolean|break|byte|case|catch|char|class|const|continue|default|do|double"
              + "|else|enum|extends|false|final|finally|float|for|goto|if|implements|import|instanceof|int"
              + "|interface|long|native|new|null|package|private|protected|public|return|short|static"
              + "|strictfp|super|switch|synchronized|this|throw|throws|transient|true|try|void|volatile|while)\\b");

  // Validation is strict, because the values go into XML, Java, properties and topic names without
  // escaping.
  ProjectTemplate {
    if (!applicationId.matches("\\p{Alnum}[\\w.-]{0,99}")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the application id is '"
              + applicationId
              + "', expected up to 100 letters, digits, '.', '_' and '-', with a letter or digit first",
          "Choose one with --application-id.");
    }
    if (!javaPackage.matches("\\p{Alpha}\\w*(\\.\\p{Alpha}\\w*){0,20}")
        || RESERVED.matcher(javaPackage).find()) {
      throw CommandFailure.usage(
          "--package is '" + javaPackage + "', expected a Java package such as com.acme.billing");
    }
    if (!Arrays.stream(bootstrapServers.split(",", -1))
        .allMatch(one -> one.matches("[\\w.:\\[\\]-]+:\\d{1,5}"))) {
      throw CommandFailure.usage(
          "--bootstrap-server is '" + bootstrapServers + "', expected HOST:PORT[,HOST:PORT...]");
    }
  }

  void write(Path directory, Path testKit) throws IOException {
    if (Files.exists(directory) && !isEmptyDirectory(directory)) {
      throw new CommandFailure(
          ExitCode.FAILED,
          directory + " exists and is not an empty directory",
          "Name a new directory.");
    }
    String sources = "/java/" + javaPackage.replace('.', '/');
    for (String file :
        List.of(
            "README.md",
            ".gitignore",
            "pom.xml",
            "src/main/resources/streams.properties",
            "src/main/resources/simplelogger.properties",
            "src/main" + sources + "/Main.java",
            "src/main" + sources + "/WordCount.java",
            "src/test" + sources + "/WordCountTest.java")) {
      Path target = directory.resolve(file);
      Files.createDirectories(target.toAbsolutePath().getParent());
      // Maven leaves a .gitignore out of a jar, so its resource has no dot.
      Files.writeString(target, text(target.getFileName().toString().replaceFirst("^\\.", "")));
    }
    Files.copy(
        testKit, Files.createDirectories(directory.resolve("lib")).resolve("millrace-testkit.jar"));
  }

  private static boolean isEmptyDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.allMatch(file -> file.endsWith(".git"));
    }
  }

  private String text(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .replace("{{application}}", applicationId)
          .replace("{{package}}", javaPackage)
          .replace("{{bootstrap}}", bootstrapServers);
    }
  }
}
