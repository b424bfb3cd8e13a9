package io.millrace.tools.connect;

import io.millrace.connect.ConnectDirectory;
import io.millrace.connect.install.Downloads;
import io.millrace.connect.install.Installer;
import io.millrace.tools.cli.Console;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where downloads come from. */
final class DownloadOption {
  @Option(
      names = "--maven-settings",
      paramLabel = "FILE",
      description = "Mirrors, proxies and repositories for downloads. Default: ~/.m2/settings.xml.")
  private @Nullable Path settings;

  Installer installer(ConnectDirectory directory, Console console) throws IOException {
    return new Installer(directory, new Downloads(settings, console.err()::println));
  }
}
