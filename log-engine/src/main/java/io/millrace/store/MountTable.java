package io.millrace.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Compares the disks that a machine should have mounted with those that it has.
 *
 * @param wanted a file in the format of fstab(5)
 * @param mounted another one
 */
record MountTable(Path wanted, Path mounted) {
  static final MountTable SYSTEM =
      new MountTable(Path.of("/etc/fstab"), Path.of("/proc/self/mounts"));

  /** The mount point above a directory whose disk is missing. Empty if the system does not tell. */
  Optional<String> missingAbove(Path directory) throws IOException {
    if (!Files.isReadable(wanted) || !Files.isReadable(mounted)) {
      return Optional.empty();
    }
    String path = withoutLinks(directory) + "/";
    List<String> present = mountPoints(mounted);
    return mountPoints(wanted).stream()
        .filter(point -> path.startsWith(point + "/") && !present.contains(point))
        .findAny();
  }

  private static Path withoutLinks(Path path) throws IOException {
    Path parent = path.getParent();
    return parent == null || Files.exists(path)
        ? path.toRealPath()
        : withoutLinks(parent).resolve(path.getFileName());
  }

  /** Without the root, which is always there. */
  private static List<String> mountPoints(Path table) throws IOException {
    return new String(Files.readAllBytes(table), StandardCharsets.UTF_8)
        .lines()
        .map(line -> line.strip().split("\\s+", -1))
        .filter(fields -> fields.length > 1 && !fields[0].startsWith("#"))
        .map(fields -> fields[1].replace("\\040", " ").replaceFirst("/+$", ""))
        .filter(point -> !point.isEmpty())
        .toList();
  }
}
