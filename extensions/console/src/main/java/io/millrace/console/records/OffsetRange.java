package io.millrace.console.records;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The offsets of a partition from {@code from} up to, but without, {@code to}. */
public record OffsetRange(int partition, long from, long to) {
  private static final Pattern SYNTAX = Pattern.compile("(\\d{1,9})\\.(\\d{1,18})\\.(\\d{1,18})?");

  /** All offsets from this one on, including those of future records. */
  public static OffsetRange startingAt(int partition, long from) {
    return new OffsetRange(partition, from, Long.MAX_VALUE);
  }

  public long size() {
    return Math.max(0, to - from);
  }

  public OffsetRange within(long start, long end) {
    return new OffsetRange(partition, Math.max(from, start), Math.min(to, end));
  }

  /** Writes ranges as a text that needs no escaping in a URL or a shell. */
  public static String toCursor(Collection<OffsetRange> ranges) {
    return ranges.stream()
        .map(
            range ->
                range.partition
                    + "."
                    + range.from
                    + "."
                    + (range.to == Long.MAX_VALUE ? "" : range.to))
        .collect(Collectors.joining("_"));
  }

  /** The ranges of a cursor, by partition. */
  public static Map<Integer, OffsetRange> parseCursor(String cursor) {
    Map<Integer, OffsetRange> ranges = new TreeMap<>();
    for (String part : cursor.split("_", -1)) {
      Matcher numbers = SYNTAX.matcher(part);
      if (!numbers.matches()) {
        throw new IllegalArgumentException(
            "the cursor is not valid; pass 'next' or 'tail' of an earlier answer unchanged");
      }
      int partition = Integer.parseInt(numbers.group(1));
      long to = numbers.group(3) == null ? Long.MAX_VALUE : Long.parseLong(numbers.group(3));
      ranges.put(partition, new OffsetRange(partition, Long.parseLong(numbers.group(2)), to));
    }
    return ranges;
  }
}
