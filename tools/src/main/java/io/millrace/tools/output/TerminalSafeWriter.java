package io.millrace.tools.output;

import java.io.FilterWriter;
import java.io.IOException;
import java.io.Writer;
import java.util.HexFormat;

/**
 * Replaces characters that control a terminal with {@code ?}, because an error message can quote a
 * name that someone else chose. Line ends and tabs stay.
 */
public final class TerminalSafeWriter extends FilterWriter {

  public TerminalSafeWriter(Writer out) {
    super(out);
  }

  @Override
  public void write(int character) throws IOException {
    out.write(safe((char) character));
  }

  @Override
  public void write(char[] text, int from, int length) throws IOException {
    write(new String(text, from, length), 0, length);
  }

  @Override
  public void write(String text, int from, int length) throws IOException {
    StringBuilder safe = new StringBuilder(length);
    for (int i = from; i < from + length; i++) {
      safe.append(safe(text.charAt(i)));
    }
    out.append(safe);
  }

  private static char safe(char character) {
    boolean isOfLines = character == '\n' || character == '\r' || character == '\t';
    return steers(character) && !isOfLines ? '?' : character;
  }

  /** Whether the character controls the terminal or changes the text direction. */
  static boolean steers(char character) {
    return Character.isISOControl(character)
        || character == '\u061c'
        || (character >= '\u200e' && character <= '\u200f')
        || (character >= '\u2028' && character <= '\u202e')
        || (character >= '\u2066' && character <= '\u2069');
  }

  /** Shows such characters as escapes, for data in which they matter. LF and tabs stay. */
  public static String escape(String text) {
    StringBuilder safe = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char character = text.charAt(i);
      if (steers(character) && character != '\n' && character != '\t') {
        safe.append("\\u").append(HexFormat.of().toHexDigits(character));
      } else {
        safe.append(character);
      }
    }
    return safe.toString();
  }
}
