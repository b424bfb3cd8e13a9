package io.millrace.tools.cli;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations: {@code 90s}, {@code 1h30m}, {@code 1.5 days}, or {@code PT2H}. Pure. */
final class DurationText {
  /** Three decimals could be a group of thousands. */
  private static final Pattern PART =
      Pattern.compile("\\G(\\d{1,15}(?:\\.\\d{1,2})?)\\h*([a-zA-Z]+)\\h*");

  private DurationText() {}

  /** Milliseconds; empty if the text is not a duration. */
  static OptionalLong parse(String given) {
    String text = given.strip();
    try {
      long millis =
          text.startsWith("P") || text.startsWith("p")
              ? Duration.parse(text).toMillis()
              : sum(text);
      return millis < 0 ? OptionalLong.empty() : OptionalLong.of(millis);
    } catch (DateTimeException | ArithmeticException invalid) {
      return OptionalLong.empty();
    }
  }

  /** -1 unless the text consists of parts with ever smaller units. */
  private static long sum(String text) {
    BigDecimal sum = BigDecimal.ZERO;
    long previous = Long.MAX_VALUE;
    for (Matcher part = PART.matcher(text); part.find(); ) {
      long unit = unitMillis(part.group(2));
      if (unit == 0 || unit >= previous) {
        break;
      }
      previous = unit;
      sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
      if (part.end() == text.length()) {
        return sum.longValueExact();
      }
    }
    return -1;
  }

  private static long unitMillis(String unit) {
    if (unit.equals("M")) {
      return 0; // minutes or months
    }
    return switch (unit.toLowerCase(Locale.ROOT)) {
      case "ms" -> 1;
      case "s", "sec", "secs", "second", "seconds" -> 1_000;
      case "m", "min", "mins", "minute", "minutes" -> 60_000;
      case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
      case "d", "day", "days" -> 86_400_000;
      case "w", "week", "weeks" -> 604_800_000;
      default -> 0;
    };
  }
}
