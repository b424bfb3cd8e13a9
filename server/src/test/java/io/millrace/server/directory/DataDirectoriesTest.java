package io.millrace.server.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.AccessDeniedException;
import org.junit.jupiter.api.Test;

class DataDirectoriesTest {
  /** Tests can run as root, who is denied nothing. */
  @Test
  void deniedAccess_namesTheFile() {
    assertThat(DataDirectories.explain(new AccessDeniedException("/data/meta.properties")))
        .contains(" on /data/meta.properties;");
  }
}
