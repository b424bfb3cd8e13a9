package io.millrace.tools.cli;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses points in time on the command line. */
public final class TimeArgument {

  private static final Pattern AGE = Pattern.compile("(\\d{1,9})([smhd])");
  private static final Pattern DATE = Pattern.compile("\\d{4}-\\d{2}-\\d{2}");
  private static final Pattern MILLIS = Pattern.compile("\\d{10,15}");

  private TimeArgument() {}

  /**
   * Parses an instant ({@code 2026-11-22T08:00:00Z}), a local date with or without a time ({@code
   * 2026-11-22T08:00}), epoch milliseconds, or an age ({@code 15m}).
   *
   * @return milliseconds since the epoch
   * @throws CommandFailure naming the flag and the valid forms, if the text has none of them
   */
  public static long parse(String flag, String text, LongSupplier nowMillis) {
    Matcher age = AGE.matcher(text);
    return age.matches()
        ? nowMillis.getAsLong() - millis(age)
        : parse(ZoneId.systemDefault(), flag, text, ", epoch milliseconds, or an age such as 15m");
  }

  /**
   * Parses all of these except an age. A time without a zone is in the given zone.
   *
   * @throws CommandFailure naming the flag and the valid forms, if the text has none of them
   */
  public static long parseIn(ZoneId zone, String flag, String text) {
    return parse(zone, flag, text, " or epoch milliseconds");
  }

  private static long parse(ZoneId zone, String flag, String text, String otherForms) {
    if (MILLIS.matcher(text).matches()) {
      return Long.parseLong(text);
    }
    try {
      return OffsetDateTime.parse(text).toInstant().toEpochMilli();
    } catch (DateTimeException notAnInstant) {
      try {
        // A date without a time is its midnight.
        String local = DATE.matcher(text).matches() ? text + "T00:00" : text;
        return LocalDateTime.parse(local).atZone(zone).toInstant().toEpochMilli();
      } catch (DateTimeException notLocalEither) {
        throw new CommandFailure(
            ExitCode.USAGE,
            flag + " is '" + text + "', expected a time such as 2026-11-22T08:00:00Z" + otherForms,
            null);
      }
    }
  }

  /**
   * Parses an age.
   *
   * @throws CommandFailure naming the flag, if the text is not an age
   */
  public static long ageMillis(String flag, String text) {
    Matcher age = AGE.matcher(text);
    if (!age.matches()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          flag + " is '" + text + "', expected a duration such as PT2H, P7D, 15m or 2h",
          null);
    }
    return millis(age);
  }

  /**
   * Parses a duration: {@code 15m}, or {@code PT15M} as in ISO 8601.
   *
   * @throws CommandFailure naming the flag, if the text is neither
   */
  public static long durationMillis(String flag, String text) {
    try {
      Duration duration =
          text.startsWith("P") || text.startsWith("p")
              ? Duration.parse(text)
              : Duration.ofMillis(ageMillis(flag, text));
      if (!duration.isNegative()) {
        return duration.toMillis();
      }
    } catch (DateTimeException | ArithmeticException notADuration) {
      // reported below
    }
    throw new CommandFailure(
        ExitCode.USAGE,
        flag + " is '" + text + "', expected a duration such as PT2H, P7D, 15m or 2h",
        null);
  }

  private static long millis(Matcher age) {
    return Long.parseLong(age.group(1)) * unitMillis(age.group(2));
  }

  private static long unitMillis(String unit) {
    return switch (unit) {
      case "s" -> 1_000L;
      case "m" -> 60_000L;
      case "h" -> 3_600_000L;
      default -> 86_400_000L;
    };
  }
}
