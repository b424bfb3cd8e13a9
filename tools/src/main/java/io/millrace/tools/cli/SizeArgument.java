package io.millrace.tools.cli;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the sizes and byte rates of all flags. {@code M} and {@code MiB} are always binary. Pure.
 */
public enum SizeArgument {
  /** {@code 1MB} is 1,000,000 bytes. */
  STANDARD(1000),
  /** {@code 1MB} is 1,048,576 bytes, as in quotas. */
  BINARY(1024);

  private static final Pattern SIZE =
      Pattern.compile("(\\d{1,18}(?:\\.\\d*)?|\\.\\d+)\\h*(?:([KMGT])(I?B?)|B)?");

  private final int kilobyte;

  SizeArgument(int kilobyte) {
    this.kilobyte = kilobyte;
  }

  /** The bytes in {@code 100}, {@code 10GB} or {@code 1.5 MiB}; empty for other text. */
  public OptionalLong bytes(String text) {
    Matcher size = SIZE.matcher(text.strip().toUpperCase(Locale.ROOT));
    if (!size.matches()) {
      return OptionalLong.empty();
    }
    String number = size.group(1);
    if (size.group(2) == null) {
      return number.contains(".") ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(number));
    }
    double unit =
        Math.pow("B".equals(size.group(3)) ? kilobyte : 1024, "KMGT".indexOf(size.group(2)) + 1);
    return OptionalLong.of(Math.round(Double.parseDouble(number) * unit));
  }

  /** The same, with or without {@code /s}. */
  public OptionalLong bytesPerSecond(String text) {
    return bytes(text.strip().replaceFirst("/[sS]$", ""));
  }
}
