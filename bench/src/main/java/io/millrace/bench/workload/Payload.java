package io.millrace.bench.workload;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.stream.Stream;

/** Keys, and values of random text that compresses to about 40 %. */
public final class Payload {
  private final byte[][] values;

  Payload(int valueBytes) {
    var random = new Random(1);
    values = Stream.generate(() -> text(valueBytes, random)).limit(512).toArray(byte[][]::new);
  }

  /** Returns one value of this length. A disk or a file system could skip a value of zeros. */
  public static byte[] of(int valueBytes) {
    return text(valueBytes, new Random(1));
  }

  private static byte[] text(int length, Random random) {
    byte[] text = new byte[length];
    for (int i = 0; i < length; i++) {
      text[i] = (byte) ('a' + random.nextInt(8));
    }
    return text;
  }

  static byte[] key(long index) {
    return Long.toString(index).getBytes(StandardCharsets.US_ASCII);
  }

  byte[] value(long index) {
    return values[(int) (index % values.length)];
  }
}
