package io.millrace.log.storage;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Names file systems, so that nodes on one machine can tell that they share their free space. */
final class FileSystemIds {

  /** All containers on a Linux machine see the same value. */
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  private FileSystemIds() {}

  static String of(Path directory) throws IOException {
    return machine() + "/" + device(directory);
  }

  private static String machine() {
    try {
      return Files.isReadable(BOOT_ID)
          ? Files.readString(BOOT_ID).strip()
          : Files.readAttributes(
                  Path.of(System.getProperty("user.home")), BasicFileAttributes.class)
              .creationTime()
              .toString();
    } catch (IOException e) {
      return "process-" + ProcessHandle.current().pid() + "-" + System.identityHashCode(BOOT_ID);
    }
  }

  private static String device(Path directory) throws IOException {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return String.valueOf(directory.getRoot());
    }
    Object device = Files.getAttribute(directory, "unix:dev");
    try {
      // The overlay of each container has its own device number, although all overlays share one
      // disk. So they are identified by their size instead.
      FileStore store = Files.getFileStore(directory);
      return store.type().equals("overlay")
          ? "overlay-" + store.getTotalSpace()
          : device.toString();
    } catch (IOException notInTheTableOfMounts) {
      return device.toString();
    }
  }
}
