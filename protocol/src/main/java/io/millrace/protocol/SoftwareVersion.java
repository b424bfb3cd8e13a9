package io.millrace.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * The version that clients tell a broker. It is not taken from the manifest, which an application
 * replaces when it merges its jars.
 */
public final class SoftwareVersion {
  public static final String CURRENT = read();

  private SoftwareVersion() {}

  private static String read() {
    try (InputStream file = SoftwareVersion.class.getResourceAsStream("version.txt")) {
      String text =
          file == null ? "" : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
      // Brokers refuse other characters, such as those of a file that the build has not filled in.
      return text.matches("[0-9][0-9A-Za-z.-]*[0-9A-Za-z]") ? text : "unknown";
    } catch (IOException e) {
      return "unknown";
    }
  }
}
