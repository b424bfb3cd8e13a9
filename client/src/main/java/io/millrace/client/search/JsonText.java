package io.millrace.client.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.stream.IntStream;

/**
 * Rewrites JSON without escapes and with uniform spacing, so that a search does not depend on the
 * library that wrote it. A parser cannot do this, because people search for fragments such as
 * {@code name": "Ann}.
 */
final class JsonText {
  private static final String PUNCTUATION = "{}[]:,";
  private static final String ESCAPES = "\"\\/bfnrt";
  private static final String ESCAPED = "\"\\/\b\f\n\r\t";
  private static final int UNICODE_ESCAPE_BYTES = 6;

  private final byte[] in;
  private final ByteBuffer out;
  private int at;

  private JsonText(byte[] in, int capacity) {
    this.in = in;
    this.out = ByteBuffer.allocate(capacity);
  }

  /** Whether the bytes begin like an object, an array or a string. */
  static boolean isLikely(byte[] bytes) {
    boolean hasByteOrderMark =
        bytes.length > 3 && bytes[0] == (byte) 0xef && bytes[1] == (byte) 0xbb;
    int first = afterSpaces(bytes, hasByteOrderMark ? 3 : 0);
    return first < bytes.length && "{[\"".indexOf(bytes[first]) >= 0;
  }

  /** Without spaces between tokens. */
  static ByteBuffer compact(byte[] json, boolean beginsInString) {
    return new JsonText(json, json.length).rewrite(beginsInString, false);
  }

  /** With one space after each colon and comma. */
  static ByteBuffer spaced(byte[] json) {
    return new JsonText(json, 2 * json.length).rewrite(false, true);
  }

  /** Decodes the escapes that remain if a string holds JSON itself. Empty if there are none. */
  static ByteBuffer nested(ByteBuffer compact) {
    if (IntStream.range(0, compact.limit()).noneMatch(i -> compact.get(i) == '\\')) {
      return ByteBuffer.allocate(0);
    }
    byte[] bytes = new byte[compact.limit()];
    compact.get(0, bytes);
    return new JsonText(bytes, bytes.length).unescapeAll();
  }

  private ByteBuffer unescapeAll() {
    while (at < in.length) {
      if (in[at] == '\\') {
        unescape();
      } else {
        out.put(in[at++]);
      }
    }
    return out.flip();
  }

  private ByteBuffer rewrite(boolean beginsInString, boolean spaced) {
    boolean inString = beginsInString;
    while (at < in.length) {
      byte next = in[at];
      if (inString && next == '\\') {
        unescape();
      } else if (!inString && isSpace(next)) {
        skipSpacesBesidePunctuation();
      } else {
        out.put(next);
        at++;
        inString ^= next == '"';
        if (spaced && !inString && (next == ':' || next == ',')) {
          out.put((byte) ' ');
        }
      }
    }
    return out.flip();
  }

  private void skipSpacesBesidePunctuation() {
    int end = afterSpaces(in, at);
    if (!isPunctuation(at - 1) && !isPunctuation(end)) {
      out.put(in, at, end - at);
    }
    at = end;
  }

  private void unescape() {
    int simple = at + 1 < in.length ? ESCAPES.indexOf(in[at + 1]) : -1;
    int unit = unicodeEscapeAt(at);
    if (simple >= 0) {
      out.put((byte) ESCAPED.charAt(simple));
      at += 2;
    } else if (unit >= 0) {
      char following = (char) unicodeEscapeAt(at + UNICODE_ESCAPE_BYTES);
      String text =
          Character.toString(
              Character.isSurrogatePair((char) unit, following)
                  ? Character.toCodePoint((char) unit, following)
                  : unit);
      out.put(text.getBytes(UTF_8));
      at += UNICODE_ESCAPE_BYTES * text.length();
    } else {
      out.put(in[at++]);
    }
  }

  /** The UTF-16 unit, or -1 if no complete escape begins here. */
  private int unicodeEscapeAt(int start) {
    if (start + UNICODE_ESCAPE_BYTES > in.length || in[start] != '\\' || in[start + 1] != 'u') {
      return -1;
    }
    int unit = 0;
    for (int i = start + 2; i < start + UNICODE_ESCAPE_BYTES; i++) {
      if (!HexFormat.isHexDigit(in[i])) {
        return -1;
      }
      unit = 16 * unit + HexFormat.fromHexDigit(in[i]);
    }
    return unit;
  }

  private boolean isPunctuation(int index) {
    return index >= 0 && index < in.length && PUNCTUATION.indexOf(in[index]) >= 0;
  }

  private static int afterSpaces(byte[] bytes, int start) {
    int end = start;
    while (end < bytes.length && isSpace(bytes[end])) {
      end++;
    }
    return end;
  }

  private static boolean isSpace(byte one) {
    return one == ' ' || one == '\n' || one == '\r' || one == '\t';
  }
}
