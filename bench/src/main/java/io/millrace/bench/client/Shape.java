package io.millrace.bench.client;

import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * What the records of a scenario look like.
 *
 * @param hotPercent the share of the records that have the same key
 */
public record Shape(
    String name, int valueBytes, boolean keyed, int hotPercent, String compression) {
  public static final List<Shape> ALL =
      List.of(
          new Shape("100b", 100, false, 0, "none"),
          new Shape("keys", 100, true, 0, "none"),
          new Shape("hot-key", 100, true, 50, "none"),
          new Shape("lz4", 100, true, 0, "lz4"),
          new Shape("zstd", 100, true, 0, "zstd"),
          new Shape("10k", 10_000, false, 0, "none"));

  /**
   * The total size of the sample values. It is large enough that no batch repeats a value, which
   * would make compression look too good.
   */
  private static final int SAMPLE_BYTES = 8_000_000;

  /** The scenario names that the help lists. */
  public static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return ALL.stream().map(Shape::name).iterator();
    }
  }

  /** One key for each of the {@link #values}. */
  byte[][] keys() {
    Random random = new Random(1);
    return IntStream.range(0, SAMPLE_BYTES / valueBytes)
        .mapToObj(i -> random.nextInt(100) < hotPercent ? "hot" : "key-" + i)
        .map(key -> key.getBytes(StandardCharsets.UTF_8))
        .toArray(byte[][]::new);
  }

  /** Text like JSON, with fixed names and random numbers. */
  byte[][] values() {
    Random random = new Random(2);
    List<String> fields = List.of("order", "customer", "product", "amount", "warehouse");
    byte[][] values = new byte[SAMPLE_BYTES / valueBytes][];
    for (int i = 0; i < values.length; i++) {
      var text = new StringBuilder("{");
      for (int field = 0; text.length() < valueBytes; field++) {
        text.append('"').append(fields.get(field % fields.size())).append("\":");
        text.append(random.nextInt(1_000_000)).append(',');
      }
      values[i] = text.substring(0, valueBytes).getBytes(StandardCharsets.UTF_8);
    }
    return values;
  }
}
