package io.millrace.tools.cli;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the times and durations of all flags. Methods throw {@link CommandFailure} with the flag
 * and the valid forms.
 */
public final class TimeArgument {
  private static final Pattern DATE_TIME =
      Pattern.compile(
          "(?i)(\\d{4})[-/](\\d\\d?)[-/](\\d\\d?)(?:(?:T|\\h+)(\\d\\d?):(\\d\\d)(?::(\\d\\d)(?:[.,](\\d{0,9}))?)?\\h*(Z|UTC|GMT|[+-][\\d:]+)?)?");
  private static final Pattern COMPACT =
      Pattern.compile(
          "((?:19|20)\\d\\d)(\\d\\d)(\\d\\d)(?:T?(\\d\\d)(\\d\\d)(\\d\\d)(?:\\.(\\d{1,9}))?(Z)?)?");

  /** A compact time without seconds has as many digits as an epoch time. */
  private static final Pattern AMBIGUOUS =
      Pattern.compile("20\\d\\d(0[1-9]|1[0-2])(0[1-9]|[12]\\d|3[01])([01]\\d|2[0-3])([0-5]\\d)?");

  private static final Pattern SECONDS = Pattern.compile("\\d{10}(\\.\\d{1,9})?");
  private static final Pattern MILLIS = Pattern.compile("\\d{11,15}");

  private TimeArgument() {}

  /**
   * Parses an instant ({@code 2026-11-22T08:00:00Z}), a local date with or without a time ({@code
   * 2026-11-22 08:00}), epoch seconds or milliseconds, {@code now}, or an age ({@code 15m}).
   *
   * @return milliseconds since the epoch
   */
  public static long parse(String flag, String text, LongSupplier nowMillis) {
    OptionalLong age = text.strip().equals("now") ? OptionalLong.of(0) : DurationText.parse(text);
    return age.isPresent()
        ? nowMillis.getAsLong() - age.getAsLong()
        : parse(
            ZoneId.systemDefault(),
            flag,
            text.strip(),
            ", epoch milliseconds, or an age such as 15m");
  }

  /** Parses all of these except an age. A time without a zone is in the given zone. */
  public static long parseIn(ZoneId zone, String flag, String text) {
    return parse(zone, flag, text.strip(), " or epoch milliseconds");
  }

  private static long parse(ZoneId zone, String flag, String text, String otherForms) {
    String hint = null;
    Matcher date = DATE_TIME.matcher(text);
    if (date.matches() || date.usePattern(COMPACT).matches()) {
      try {
        return millis(date, zone);
      } catch (DateTimeException e) {
        hint = e.getMessage();
      }
    } else if (AMBIGUOUS.matcher(text).matches()) {
      hint = "These digits could be a date or an epoch time.";
    } else if (SECONDS.matcher(text).matches()) {
      return new BigDecimal(text).movePointRight(3).longValue();
    } else if (MILLIS.matcher(text).matches()) {
      return Long.parseLong(text);
    }
    throw new CommandFailure(
        ExitCode.USAGE,
        flag
            + " is '"
            + text
            + "', expected a time such as 2026-11-22, '2026-11-22 08:00' or 2026-11-22T08:00:00Z, epoch seconds"
            + otherForms,
        hint);
  }

  private static long millis(Matcher date, ZoneId otherwise) {
    IntUnaryOperator field =
        group -> Integer.parseInt(Objects.requireNonNullElse(date.group(group), "0"));
    String fraction = Objects.requireNonNullElse(date.group(7), "") + "000";
    ZoneId zone =
        date.group(8) == null ? otherwise : ZoneId.of(date.group(8).toUpperCase(Locale.ROOT));
    return LocalDate.of(field.applyAsInt(1), field.applyAsInt(2), field.applyAsInt(3))
        .atTime(field.applyAsInt(4), field.applyAsInt(5), field.applyAsInt(6))
        .atZone(zone)
        .toInstant()
        .plusMillis(Long.parseLong(fraction.substring(0, 3)))
        .toEpochMilli();
  }

  /** Parses an age, which is a duration. */
  public static long ageMillis(String flag, String text) {
    return durationMillis(flag, text);
  }

  /** Parses a duration: {@code 1h30m}, or {@code PT15M} as in ISO 8601. */
  public static long durationMillis(String flag, String text) {
    return DurationText.parse(text)
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.USAGE,
                    flag
                        + " is '"
                        + text
                        + "', expected a duration such as 30s, 15m, 1h30m, 7d or PT2H",
                    null));
  }
}
