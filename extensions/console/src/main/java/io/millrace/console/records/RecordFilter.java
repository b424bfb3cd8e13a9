package io.millrace.console.records;

import io.millrace.client.ConsumerRecord;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Selects the records that contain a text, ignoring case. An empty text selects all. */
public record RecordFilter(String text, Part part) {
  /** Bounds the comparisons for each byte of a record. */
  private static final int MAX_LENGTH = 256;

  private static final int CHUNK_BYTES = 64 << 10;
  private static final int OVERLAP_BYTES = 4 * MAX_LENGTH;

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
        || (covers(Part.KEY) && occursIn("", record.key()))
        || (covers(Part.VALUE) && occursIn("", record.value()))
        || (covers(Part.HEADERS)
            && record.headers().stream()
                .anyMatch(header -> occursIn(header.key() + "=", header.value())));
  }

  private boolean covers(Part wanted) {
    return part == Part.ALL || part == wanted;
  }

  private boolean occursIn(String content) {
    return content.toLowerCase(Locale.ROOT).contains(text);
  }

  /** Decodes in overlapping chunks, so that a large value is not copied whole. */
  private boolean occursIn(String prefix, byte @Nullable [] bytes) {
    for (int at = 0; bytes != null && at < bytes.length; at += CHUNK_BYTES) {
      String chunk =
          new String(
              bytes,
              at,
              Math.min(CHUNK_BYTES + OVERLAP_BYTES, bytes.length - at),
              StandardCharsets.UTF_8);
      if (occursIn(at == 0 ? prefix + chunk : chunk)) {
        return true;
      }
    }
    return occursIn(prefix);
  }
}
