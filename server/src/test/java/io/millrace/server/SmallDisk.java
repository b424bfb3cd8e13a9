package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** A real file system of a few megabytes. A test that may not mount one is skipped. */
record SmallDisk(Path path) {

  static SmallDisk mount(Path path, int megabytes) throws IOException {
    Files.createDirectories(path);
    Assumptions.assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=" + megabytes + "m", "tmpfs", path.toString()),
        "mounting a file system needs Linux and root");
    return new SmallDisk(path);
  }

  /**
   * Takes all free space, as another program would. Stops early if the node already finds the disk
   * full, so that the node keeps the spare space that it releases then.
   */
  void fill() {
    Path spare = path.resolve("spare-space");
    assertThat(spare).exists();
    try (OutputStream out = Files.newOutputStream(path.resolve("other-file"))) {
      while (Files.exists(spare)) {
        out.write(new byte[4096]);
      }
    } catch (IOException full) {
      assertThat(path.resolve("other-file")).isNotEmptyFile();
    }
  }

  void unmount() {
    assertThat(run("umount", "--lazy", path.toString())).isTrue();
  }

  private static boolean run(String... command) {
    try {
      return new ProcessBuilder(command).start().onExit().join().exitValue() == 0;
    } catch (IOException noSuchProgram) {
      return false;
    }
  }
}
