package io.millrace.protocol.sasl;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/** Reads the top-level members of a JSON object, so that the client needs no JSON library. */
final class JsonMembers {
  private static final int MAX_DEPTH = 64;

  private final String text;
  private final Map<String, String> members = new HashMap<>();
  private int position;

  private JsonMembers(String text) {
    this.text = text;
  }

  /**
   * The members as text, which is empty for null, an array or an object.
   *
   * @throws IllegalArgumentException with the position, but no content
   */
  static Map<String, String> of(String json) {
    JsonMembers reader = new JsonMembers(json);
    reader.skip((char) 0xfeff); // byte order mark
    reader.require(reader.skip('{'));
    reader.object(0);
    return reader.members;
  }

  private void object(int depth) {
    if (skip('}')) {
      return;
    }
    do {
      require(skip('"'));
      String name = string();
      require(skip(':'));
      String value = value(depth + 1);
      if (depth == 0) {
        members.put(name, value);
      }
    } while (skip(','));
    require(skip('}'));
  }

  private String value(int depth) {
    require(depth <= MAX_DEPTH);
    if (skip('"')) {
      return string();
    } else if (skip('{')) {
      object(depth);
    } else if (!skip('[')) {
      return literal();
    } else if (!skip(']')) {
      do {
        value(depth + 1);
      } while (skip(','));
      require(skip(']'));
    }
    return "";
  }

  private String literal() {
    int start = position;
    while (position < text.length() && ",]}".indexOf(text.charAt(position)) < 0) {
      position++;
    }
    String word = text.substring(start, position).trim();
    require(word.matches("true|false|null|-?\\d++(\\.\\d++)?([eE][+-]?\\d++)?"));
    return word.equals("null") ? "" : word;
  }

  private String string() {
    StringBuilder out = new StringBuilder();
    for (char c = next(); c != '"'; c = next()) {
      out.append(c == '\\' ? escaped(next()) : c);
    }
    return out.toString();
  }

  private char escaped(char letter) {
    if (letter == 'u') {
      String digits = new String(new char[] {next(), next(), next(), next()});
      require(digits.chars().allMatch(HexFormat::isHexDigit));
      return (char) HexFormat.fromHexDigits(digits);
    }
    int index = "\"\\/bfnrt".indexOf(letter);
    require(index >= 0);
    return "\"\\/\b\f\n\r\t".charAt(index);
  }

  private boolean skip(char expected) {
    char found = next();
    while (Character.isWhitespace(found)) {
      found = next();
    }
    if (found != expected) {
      position--;
    }
    return found == expected;
  }

  private char next() {
    require(position < text.length());
    return text.charAt(position++);
  }

  private void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("invalid JSON at character " + position);
    }
  }
}
