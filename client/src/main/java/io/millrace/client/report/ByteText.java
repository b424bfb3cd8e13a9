package io.millrace.client.report;

import java.util.Locale;

/** Formats byte counts for display. Pure. */
public final class ByteText {

  private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};

  private ByteText() {}

  /** With the largest unit that leaves at least 1: {@code 512 B}, {@code 1.5 KiB}. */
  public static String of(long count) {
    double value = count;
    int unit = 0;
    while (value >= 1024 && unit < UNITS.length - 1) {
      value /= 1024;
      unit++;
    }
    return unit == 0
        ? count + " B"
        : String.format(Locale.ROOT, value < 10 ? "%.1f %s" : "%.0f %s", value, UNITS[unit]);
  }
}
