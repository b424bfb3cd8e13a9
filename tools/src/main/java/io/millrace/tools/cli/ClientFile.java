package io.millrace.tools.cli;

import io.millrace.tools.input.SettingsFile;
import io.millrace.tools.input.TypedPaths;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds and reads the client settings of commands. */
public final class ClientFile {
  public static final String NAME = "client.properties";

  private ClientFile() {}

  /**
   * The file for a command without {@code --command-config}; null if there is none. An empty {@code
   * MILLRACE_CLIENT_CONFIG} turns the search off.
   *
   * @param here the current directory
   */
  static @Nullable Path find(Map<String, String> environment, Path here, Path home) {
    String named = environment.get("MILLRACE_CLIENT_CONFIG");
    if (named != null) {
      return named.isBlank() ? null : TypedPaths.of(named.strip());
    }
    return Stream.of(here.resolve("security"), home.resolve(".config/millrace"))
        .map(directory -> directory.resolve(NAME))
        .filter(Files::exists)
        .findFirst()
        .orElse(null);
  }

  static Properties read(@Nullable Path file) {
    Properties properties = new Properties();
    if (file != null) {
      try {
        properties = SettingsFile.read(file);
      } catch (IOException e) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "cannot read the client settings "
                + (e instanceof FileSystemException ? "" : file + ": ")
                + FailureReporter.text(e),
            "To use another file: --command-config FILE");
      } catch (IllegalArgumentException e) {
        throw new CommandFailure(
            ExitCode.USAGE, file + " is not a properties file: " + e.getMessage(), null);
      }
    }
    return properties;
  }
}
