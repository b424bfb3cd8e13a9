package io.millrace.console.api;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** How a request spells bytes. */
enum Encoding {
  TEXT,
  BASE64,
  HEX;

  byte @Nullable [] decode(String field, @Nullable String text) {
    if (text == null) {
      return null;
    }
    try {
      return switch (this) {
        case TEXT -> text.getBytes(StandardCharsets.UTF_8);
        case BASE64 -> Base64.getDecoder().decode(text.replaceAll("\\s", ""));
        case HEX -> HexFormat.of().parseHex(text.replaceAll("\\s", ""));
      };
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          field + " is not valid " + Inputs.name(this) + ": " + e.getMessage(), e);
    }
  }
}
