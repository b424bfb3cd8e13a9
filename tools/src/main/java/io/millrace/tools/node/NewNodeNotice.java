package io.millrace.tools.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the user that a node starts without data. They may have expected some, for example if a
 * volume is not mounted or the topics are in the quickstart's directory.
 */
final class NewNodeNotice {
  private NewNodeNotice() {}

  /**
   * The notice, or null if the node has data.
   *
   * @param file the node's properties file, if it has one
   * @param isDefault whether the user has chosen no directory
   */
  static @Nullable String of(Path metadataDir, @Nullable Path file, boolean isDefault) {
    if (!isEmpty(metadataDir)) {
      return null;
    }
    String elsewhere = "";
    if (isDefault && Files.isDirectory(QuickstartCommand.DATA)) {
      elsewhere =
          " The topics of 'millrace quickstart' are in "
              + QuickstartCommand.DATA.toAbsolutePath()
              + "; run 'millrace quickstart' again to use them.";
    }
    Path home = file == null ? null : file.toAbsolutePath().getParent();
    if (home != null && metadataDir.startsWith(home)) {
      Path here = Path.of("").toAbsolutePath().resolve(home.relativize(metadataDir));
      if (!isEmpty(here)) {
        elsewhere =
            " "
                + here
                + " has data too, but relative directories are relative to "
                + file
                + "; use an absolute path in log.dirs if you want those.";
      }
    }
    return "This node is new and empty. Its data is in " + metadataDir + "." + elsewhere;
  }

  private static boolean isEmpty(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.allMatch(entry -> entry.endsWith("lost+found"));
    } catch (IOException _) {
      // The node itself explains why it cannot read a directory.
      return !Files.exists(directory);
    }
  }
}
