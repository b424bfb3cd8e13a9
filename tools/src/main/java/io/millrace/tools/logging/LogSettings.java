package io.millrace.tools.logging;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The log settings of this process. {@link #apply} must run before the first logger is created. The
 * settings are passed to {@link LogbackSetup} in system properties, because logback creates it.
 *
 * @param level lowest level of Millrace's own loggers: TRACE, DEBUG, INFO, WARN or ERROR
 * @param file the log file; null for standard error. It is rolled at 64 MB, and ten are kept
 */
public record LogSettings(String level, @Nullable Path file) {

  static final String LEVEL_PROPERTY = "millrace.log.level";
  static final String FILE_PROPERTY = "millrace.log.file";

  private static final Set<String> LEVELS = Set.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR");

  public LogSettings {
    level = level.toUpperCase(Locale.ROOT);
    if (!LEVELS.contains(level)) {
      throw new IllegalArgumentException(
          "log level is '" + level + "', expected TRACE, DEBUG, INFO, WARN or ERROR");
    }
  }

  /** The settings of a node. */
  public static LogSettings node(String level, @Nullable Path file) {
    return new LogSettings(level, file);
  }

  /** The settings of a command: only errors, so that they do not disturb the command's output. */
  public static LogSettings command() {
    return new LogSettings("ERROR", null);
  }

  /** Applies these settings to the process. */
  public void apply() {
    System.setProperty(LEVEL_PROPERTY, level);
    if (file != null) {
      System.setProperty(FILE_PROPERTY, file.toString());
    }
  }
}
