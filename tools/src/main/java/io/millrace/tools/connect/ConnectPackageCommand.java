package io.millrace.tools.connect;

import io.millrace.connect.install.Installer;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.output.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace connect package}. */
@Command(
    name = "package",
    description =
        "Packs the runtime and the installed plugins for machines without a network. It includes no keys or passwords.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace connect install postgres jdbc",
      "  millrace connect package connect.tar.gz",
      "  millrace connect install connect.tar.gz                       on the other machine"
    })
final class ConnectPackageCommand implements Callable<Integer> {
  @Mixin private WorkerOption worker;
  @Mixin private DownloadOption download;
  @Mixin private Console console;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "The archive to create. Default: ${DEFAULT-VALUE}.")
  private Path file = Path.of("millrace-connect.tar.gz");

  @Override
  public Integer call() throws IOException {
    if (Files.exists(file) || !Files.isDirectory(file.toAbsolutePath().resolve("..").normalize())) {
      throw CommandFailure.usage(
          "cannot create " + file + "; name a new file in an existing directory");
    }
    try (Installer installer = download.installer(worker.directory(), console)) {
      installer.pack(file);
    }
    if (console.json()) {
      console.printJson(Map.of("file", file));
    }
    console.say(
        "Created "
            + file
            + ". On the other machine: millrace connect install "
            + ShellWord.of(file.getFileName().toString()));
    return ExitCode.OK;
  }
}
