package io.millrace.client.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Looks for text in records. In JSON, it also finds text that is escaped or spaced differently. */
public final class TextSearch {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int MAX_BYTES_PER_CHAR = 4;

  /** Takes a prefix, which is the name of a header, and the content after it. */
  private final BiPredicate<String, byte[]> finder;

  private TextSearch(BiPredicate<String, byte[]> finder) {
    this.finder = finder;
  }

  /** Finds plain text. */
  public static TextSearch literal(String text, boolean ignoresCase) {
    UnaryOperator<String> fold = one -> ignoresCase ? foldCase(one) : one;
    List<String> typed = List.of(fold.apply(text));
    List<String> inJson = readings(text).stream().map(fold).distinct().toList();
    int overlap = MAX_BYTES_PER_CHAR * text.length();
    return new TextSearch(
        (prefix, bytes) ->
            contains(prefix, ByteBuffer.wrap(bytes), typed, fold, overlap)
                || (JsonText.isLikely(bytes)
                    && unescaped(bytes)
                        .anyMatch(form -> contains(prefix, form, inJson, fold, overlap))));
  }

  /** Tries a pattern on the stored text, and on JSON also in its two usual spacings. */
  public static TextSearch pattern(Predicate<String> finds) {
    return new TextSearch(
        (prefix, bytes) -> {
          String stored = new String(bytes, UTF_8);
          return finds.test(prefix + stored)
              || (JsonText.isLikely(bytes)
                  && Stream.concat(unescaped(bytes), Stream.of(JsonText.spaced(bytes)))
                      .map(TextSearch::decode)
                      .anyMatch(form -> !form.equals(stored) && finds.test(prefix + form)));
        });
  }

  public boolean inRecord(ConsumerRecord<byte[], byte[]> record) {
    return in(record.key()) || in(record.value()) || inHeaders(record.headers());
  }

  public boolean in(byte @Nullable [] content) {
    return content != null && finder.test("", content);
  }

  /** A header is searched as {@code name=value}. */
  public boolean inHeaders(List<RecordHeader> headers) {
    return headers.stream()
        .anyMatch(
            header ->
                finder.test(
                    header.key() + "=", Objects.requireNonNullElse(header.value(), new byte[0])));
  }

  /** Lower case has two forms of sigma, depending on its place in a word. */
  static String foldCase(String text) {
    return text.toLowerCase(Locale.ROOT).replace('ς', 'σ');
  }

  private static Stream<ByteBuffer> unescaped(byte[] json) {
    ByteBuffer compact = JsonText.compact(json, false);
    return Stream.of(compact, JsonText.nested(compact)).filter(ByteBuffer::hasRemaining);
  }

  /** How the text can appear in compact JSON, since it may begin inside or outside of a string. */
  private static List<String> readings(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    String inside = decode(JsonText.compact(bytes, true));
    boolean isProse =
        !text.contains("\"")
            && text.replaceAll("true|false|null", "").codePoints().anyMatch(Character::isLetter);
    return isProse
        ? List.of(text, inside)
        : List.of(text, inside, decode(JsonText.compact(bytes, false)));
  }

  /** Decodes in overlapping chunks, because a large value takes several times its size as text. */
  private static boolean contains(
      String prefix,
      ByteBuffer content,
      List<String> wanted,
      UnaryOperator<String> fold,
      int overlap) {
    for (int at = 0; at <= content.limit(); at += CHUNK_BYTES) {
      String chunk =
          new String(
              content.array(),
              content.arrayOffset() + at,
              Math.min(CHUNK_BYTES + overlap, content.limit() - at),
              UTF_8);
      String folded = fold.apply(at == 0 ? prefix + chunk : chunk);
      for (String text : wanted) {
        if (folded.contains(text)) {
          return true;
        }
      }
    }
    return false;
  }

  private static String decode(ByteBuffer bytes) {
    return UTF_8.decode(bytes).toString();
  }
}
