package io.millrace.tools.streams;

import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.output.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace streams new}. */
@Command(
    name = "new",
    description = {
      "Writes a small Kafka Streams project for Maven.",
      "",
      "The program counts words exactly once, and its test runs it on a real node. This command needs no cluster."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace streams new word-count",
      "  millrace streams new billing --package com.acme.billing -b broker1:9092"
    })
final class StreamsNewCommand implements Callable<Integer> {
  @Mixin private Console console;

  @Parameters(paramLabel = "DIR", description = "A new or empty directory.")
  private Path directory = Path.of("");

  @Option(
      names = "--application-id",
      paramLabel = "ID",
      description =
          "The name of the application and its group. Default: the name of the directory.")
  private @Nullable String applicationId;

  @Option(
      names = "--package",
      paramLabel = "NAME",
      description = "The Java package. Default: ${DEFAULT-VALUE}.")
  private String javaPackage = "example";

  @Option(
      names = {"-b", "--bootstrap-server"},
      paramLabel = "HOST:PORT",
      description = "The brokers that the program connects to. Default: ${DEFAULT-VALUE}.")
  private String bootstrapServers = "localhost:9092";

  @Override
  public Integer call() throws IOException {
    Path absolute = directory.toAbsolutePath().normalize();
    String id =
        applicationId != null ? applicationId : Objects.toString(absolute.getFileName(), "");
    new ProjectTemplate(id, javaPackage, bootstrapServers).write(directory, testKit());
    if (console.json()) {
      console.printJson(new TreeMap<>(Map.of("id", id, "directory", absolute)));
    }
    console.say("Created the application " + id + ". Build, test and run it:");
    console.say("  cd " + ShellWord.of(directory.toString()));
    console.say("  mvn package");
    console.say("  java -jar target/" + id + ".jar");
    return ExitCode.OK;
  }

  /** The test kit's jar. The launcher passes its path, and builds it first in a source checkout. */
  private static Path testKit() {
    Path jar = Path.of(System.getProperty("millrace.testkit", "millrace-testkit.jar"));
    if (!Files.isRegularFile(jar)) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "the project needs the test kit, but " + jar + " does not exist",
          "Run this command from Millrace's archive or Debian package, or from a source checkout that can be built.");
    }
    return jar;
  }
}
