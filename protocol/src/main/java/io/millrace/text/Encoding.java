package io.millrace.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;

/**
 * What the first bytes of a text say about its encoding.
 *
 * @param charset UTF-8 if nothing points to another one
 * @param markBytes the length of the byte order mark; 0 if there is none
 */
public record Encoding(Charset charset, int markBytes) {
  private static final int HEAD_BYTES = 4;

  /** UTF-32 comes first, because its little-endian mark begins with that of UTF-16. */
  private static final List<Charset> MARKED =
      List.of(Charset.forName("UTF-32LE"), Charset.forName("UTF-32BE"), UTF_16LE, UTF_16BE, UTF_8);

  public static Encoding of(byte[] head) {
    for (Charset charset : MARKED) {
      byte[] mark = "\uFEFF".getBytes(charset);
      if (Arrays.equals(mark, Arrays.copyOf(head, Math.min(head.length, mark.length)))) {
        return new Encoding(charset, mark.length);
      }
    }
    // In UTF-16, every second byte of Latin letters is zero.
    if (head.length >= HEAD_BYTES) {
      if (isAscii(head[0]) && head[1] == 0 && isAscii(head[2]) && head[3] == 0) {
        return new Encoding(UTF_16LE, 0);
      } else if (head[0] == 0 && isAscii(head[1]) && head[2] == 0 && isAscii(head[3])) {
        return new Encoding(UTF_16BE, 0);
      }
    }
    return new Encoding(UTF_8, 0);
  }

  private static boolean isAscii(byte value) {
    return value >= '\t';
  }

  /** Consumes nothing, and does not wait for more than a line, which someone may be typing. */
  static Encoding peek(BufferedInputStream in) throws IOException {
    byte[] head = new byte[HEAD_BYTES];
    int length = 0;
    in.mark(HEAD_BYTES);
    while (length < HEAD_BYTES && in.read(head, length, 1) > 0) {
      if (head[length++] == '\n' && in.available() == 0) {
        break;
      }
    }
    in.reset();
    return of(Arrays.copyOf(head, length));
  }

  /** Whether this is UTF-16 or UTF-32. */
  public boolean isWide() {
    return !charset.equals(UTF_8);
  }
}
