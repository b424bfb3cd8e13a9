package io.millrace.client.report;

import io.millrace.health.Phrases;

/** Formats byte counts for display. Pure. */
public final class ByteText {

  private ByteText() {}

  /** With the largest unit that leaves at least 1: {@code 512 B}, {@code 1.5 KiB}. */
  public static String of(long count) {
    return Phrases.bytes(count);
  }
}
