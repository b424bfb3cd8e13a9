package io.millrace.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Checks text that the JVM has decoded with the locale's encoding. It silently replaces the bytes
 * that do not fit, which would turn a password into another one.
 */
public final class NativeText {
  private NativeText() {}

  /** Whether the JVM has replaced a part of an argument, a variable or other such text. */
  private static boolean isGarbled(String text) {
    if (text.indexOf('\uFFFD') < 0) {
      return false;
    }
    try { // the user may really have given a replacement character
      String given =
          Files.readString(Path.of("/proc/self/cmdline"), ISO_8859_1)
              + Files.readString(Path.of("/proc/self/environ"), ISO_8859_1);
      return !given.contains(new String(text.getBytes(UTF_8), ISO_8859_1));
    } catch (IOException notLinux) {
      return !hasUtf8Locale();
    }
  }

  /**
   * Refuses garbled text without quoting it, because it may be a secret.
   *
   * @param source where the text comes from
   * @throws IllegalArgumentException with the remedy
   */
  public static void check(String source, @Nullable String text) {
    if (text != null && isGarbled(text)) {
      throw new IllegalArgumentException(
          source
              + (hasUtf8Locale()
                  ? " is not valid UTF-8. Convert it and try again."
                  : " has characters that this locale cannot represent. Set LC_ALL=C.UTF-8 and try again."));
    }
  }

  private static boolean hasUtf8Locale() {
    return "UTF-8".equals(System.getProperty("sun.jnu.encoding"));
  }
}
