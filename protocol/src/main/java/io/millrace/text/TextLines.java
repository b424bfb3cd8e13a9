package io.millrace.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.text.InvalidTextException.Kind;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import org.jspecify.annotations.Nullable;

/** Reads lines that end with LF, CRLF or CR, in bounded memory. Does not close its input. */
public final class TextLines {
  /**
   * Stands for bytes that cannot be decoded; no valid input gives a lone surrogate. A decoder that
   * throws would lose the good lines in its buffer, and the number of the bad one.
   */
  private static final String UNDECODABLE = "\uDC00";

  /** Ctrl-Z, which some Windows tools append to a file. */
  private static final String END_OF_FILE = "\u001a";

  private final Reader in;
  private final Encoding encoding;
  private final boolean isText;
  private final int limit;
  private final char[] buffer = new char[8192];
  private int position;
  private int filled;
  private long number;
  private String ending = "";

  private TextLines(Reader in, Encoding encoding, boolean isText, int limit) {
    this.in = in;
    this.encoding = encoding;
    this.isText = isText;
    this.limit = limit;
  }

  /**
   * Reads text that is already decoded.
   *
   * @param limit the most characters in a line
   */
  public static TextLines of(Reader text, int limit) {
    return new TextLines(text, new Encoding(UTF_8, 0), true, limit);
  }

  /**
   * Decodes text.
   *
   * @param charset applies unless there is a byte order mark; null to detect it
   */
  public static TextLines decode(InputStream bytes, @Nullable Charset charset, int limit)
      throws IOException {
    BufferedInputStream in = new BufferedInputStream(bytes);
    Encoding found = Encoding.peek(in);
    Encoding encoding = charset == null || found.markBytes() > 0 ? found : new Encoding(charset, 0);
    CharsetDecoder decoder =
        encoding
            .charset()
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .onUnmappableCharacter(CodingErrorAction.REPLACE)
            .replaceWith(UNDECODABLE);
    return new TextLines(new InputStreamReader(in, decoder), encoding, true, limit);
  }

  /** Gives one character for each byte. Only the byte order mark of UTF-8 is left out. */
  public static TextLines raw(InputStream bytes, int limit) throws IOException {
    BufferedInputStream in = new BufferedInputStream(bytes);
    Encoding found = Encoding.peek(in);
    in.skipNBytes(found.isWide() ? 0 : found.markBytes());
    return new TextLines(new InputStreamReader(in, ISO_8859_1), found, false, limit);
  }

  public Encoding encoding() {
    return encoding;
  }

  public int limit() {
    return limit;
  }

  /** The number of the last line that was returned, from 1. */
  public long number() {
    return number;
  }

  /**
   * The next line without its ending; null at the end.
   *
   * @throws InvalidTextException if it is too long, or cannot be decoded
   */
  public @Nullable String next() throws IOException {
    StringBuilder read = new StringBuilder();
    if (!advance(read)) {
      return null;
    }
    String line = read.toString();
    if (!isText) {
      return line;
    }
    if (line.contains(UNDECODABLE) && !UTF_8.newEncoder().canEncode(line)) {
      throw new InvalidTextException(
          Kind.ENCODING,
          number,
          "the encoding is not " + encoding.charset() + "; save the text as UTF-8");
    }
    if (line.equals(END_OF_FILE) && ending.isEmpty()) {
      return null;
    }
    // Files that were joined have a mark in the middle.
    return line.startsWith("\uFEFF") ? line.substring(1) : line;
  }

  /** Skips the lines before this one, whatever they contain. */
  public void skipTo(long line) throws IOException {
    boolean hasMore = true;
    while (hasMore && number + 1 < line) {
      hasMore = advance(null);
    }
  }

  /** What ended the last line; empty at the end of the input. */
  public String ending() throws IOException {
    completeEnding();
    return ending;
  }

  private void completeEnding() throws IOException {
    if (ending.equals("\r") && fill() && buffer[position] == '\n') {
      position++;
      ending = "\r\n";
    }
  }

  private boolean advance(@Nullable StringBuilder line) throws IOException {
    completeEnding();
    ending = "";
    if (!fill()) {
      return false;
    }
    while (ending.isEmpty() && fill()) {
      int start = position;
      while (position < filled && buffer[position] != '\n' && buffer[position] != '\r') {
        position++;
      }
      if (line != null && line.append(buffer, start, position - start).length() > limit) {
        throw new InvalidTextException(
            Kind.LENGTH,
            number + 1,
            "longer than the limit of " + limit + (isText ? " characters" : " bytes"));
      }
      if (position < filled) {
        ending = buffer[position++] == '\n' ? "\n" : "\r";
      }
    }
    number++;
    return true;
  }

  private boolean fill() throws IOException {
    if (position == filled) {
      position = 0;
      filled = in.read(buffer);
    }
    return filled > 0;
  }
}
