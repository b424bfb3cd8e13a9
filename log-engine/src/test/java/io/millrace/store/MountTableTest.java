package io.millrace.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MountTableTest {
  @Test
  void firstUpload_waitsUntilItsDiskIsMounted(@TempDir Path directory) throws IOException {
    Path point = Files.createDirectory(directory.toRealPath().resolve("shared disk"));
    String entry = "nas:/export\t" + point.toString().replace(" ", "\\040");
    var table =
        new MountTable(
            Files.writeString(
                directory.resolve("fstab"),
                "# " + directory + "\n\n/dev/sda / ext4\n" + entry + "/ nfs nofail\n"),
            Files.createFile(directory.resolve("mounts")));
    Path link = Files.createSymbolicLink(directory.resolve("link"), point);
    Bucket bucket = new DirectoryBucket(link.resolve("store"), table);
    ObjectContent content = ObjectContent.of(new byte[1]);

    assertThatThrownBy(() -> bucket.put("a", content)).hasMessageContaining("mount " + point);
    assertThat(point).isEmptyDirectory();
    assertThat(table.missingAbove(directory.resolve("shared disk 2"))).isEmpty();

    Files.writeString(table.mounted(), entry + " nfs rw 0 0\n");
    bucket.put("a", content);
    assertThat(point.resolve("store/a")).exists();
  }
}
