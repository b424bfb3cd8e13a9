package io.millrace.tools;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.IVersionProvider;

/** Reads the version from the jar's manifest, and the commit from a file that the build writes. */
final class Version implements IVersionProvider {

  @Override
  public String[] getVersion() throws IOException {
    String version = Version.class.getPackage().getImplementationVersion();
    return new String[] {
      "millrace "
          + (version == null ? "(unpackaged build)" : version)
          + ", Java "
          + Runtime.version()
          + ", commit "
          + commit()
    };
  }

  private static String commit() throws IOException {
    try (InputStream file = Version.class.getResourceAsStream("commit.txt")) {
      String commit =
          file == null ? "" : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
      return commit.isEmpty() ? "unknown" : commit;
    }
  }
}
