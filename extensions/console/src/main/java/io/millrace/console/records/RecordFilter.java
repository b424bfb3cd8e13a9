package io.millrace.console.records;

import io.millrace.client.ConsumerRecord;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Selects the records that contain a text, ignoring case. An empty text selects all. */
public record RecordFilter(String text, Part part) {
  /** Bounds the comparisons for each byte of a record. */
  private static final int MAX_LENGTH = 256;

  /** Where to look. */
  public enum Part {
    ALL,
    KEY,
    VALUE,
    HEADERS
  }

  public RecordFilter {
    if (text.length() > MAX_LENGTH) {
      throw new IllegalArgumentException(
          "the search text has " + text.length() + " characters, expected at most " + MAX_LENGTH);
    }
    text = text.toLowerCase(Locale.ROOT);
  }

  boolean matches(ConsumerRecord<byte[], byte[]> record) {
    return text.isEmpty()
        || (covers(Part.KEY) && occursIn(decode(record.key())))
        || (covers(Part.VALUE) && occursIn(decode(record.value())))
        || (covers(Part.HEADERS)
            && record.headers().stream()
                .anyMatch(header -> occursIn(header.key() + "=" + decode(header.value()))));
  }

  private boolean covers(Part wanted) {
    return part == Part.ALL || part == wanted;
  }

  private boolean occursIn(String content) {
    return content.toLowerCase(Locale.ROOT).contains(text);
  }

  private static String decode(byte @Nullable [] bytes) {
    return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
  }
}
