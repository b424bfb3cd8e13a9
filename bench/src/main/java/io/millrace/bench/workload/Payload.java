package io.millrace.bench.workload;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Keys and values. */
public final class Payload {
  /** Enough that values rarely repeat within the reach of a compressor. */
  private static final int DISTINCT_BYTES = 16 << 20;

  private final byte[][] values;

  Payload(int valueBytes) {
    this(valueBytes, Content.LETTERS);
  }

  Payload(int valueBytes, Content content) {
    var random = new SplittableRandom(1);
    values =
        Stream.generate(() -> content.value(valueBytes, random))
            .limit(Math.ceilDiv(DISTINCT_BYTES, valueBytes))
            .toArray(byte[][]::new);
  }

  /** Returns one value of this length. A disk or a file system could skip a value of zeros. */
  public static byte[] of(int valueBytes) {
    return Content.LETTERS.value(valueBytes, new SplittableRandom(1));
  }

  static byte[] key(long index) {
    return Long.toString(index).getBytes(StandardCharsets.US_ASCII);
  }

  byte[] value(long index) {
    return values[(int) (index % values.length)];
  }
}
