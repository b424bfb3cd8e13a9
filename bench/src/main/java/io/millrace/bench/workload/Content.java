package io.millrace.bench.workload;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** What the values of records consist of, which decides how well they compress. */
public enum Content {
  /** Random text from eight letters. It shrinks to about 40 %. */
  LETTERS,

  /** Orders with random ids, times and amounts. They shrink to about 13 %. */
  JSON,

  /** As if the producer had compressed or encrypted them. */
  RANDOM;

  private static final Instant FIRST_ORDER = Instant.parse("2026-01-01T00:00:00Z");
  private static final List<String> STATES = List.of("created", "paid", "shipped", "returned");
  private static final List<String> COUNTRIES = List.of("BR", "CH", "DE", "IN", "JP", "US");
  private static final List<String> GOODS =
      List.of("green tea", "coffee beans", "olive oil", "rye bread", "honey", "dark chocolate");

  byte[] value(int length, RandomGenerator random) {
    return switch (this) {
      case LETTERS -> letters(length, random);
      case JSON -> order(length, random);
      case RANDOM -> noise(length, random);
    };
  }

  private static byte[] noise(int length, RandomGenerator random) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static byte[] letters(int length, RandomGenerator random) {
    byte[] text = noise(length, random);
    for (int i = 0; i < length; i++) {
      text[i] = (byte) ('a' + (text[i] & 7));
    }
    return text;
  }

  /** An order with as many items as fit, and spaces for the rest of the length. */
  private static byte[] order(int length, RandomGenerator random) {
    var json = new StringBuilder(length);
    json.append("{\"orderId\":\"").append(new UUID(random.nextLong(), random.nextLong()));
    json.append("\",\"createdAt\":\"").append(FIRST_ORDER.plusMillis(random.nextInt(86_400_000)));
    json.append("\",\"status\":\"").append(oneOf(STATES, random));
    json.append("\",\"customer\":{\"id\":").append(random.nextInt(1_000_000));
    json.append(",\"country\":\"").append(oneOf(COUNTRIES, random));
    json.append("\",\"newsletter\":").append(random.nextBoolean());
    json.append("},\"items\":[").append(item(random));
    for (String item = item(random);
        json.length() + item.length() + ",]}".length() <= length;
        item = item(random)) {
      json.append(',').append(item);
    }
    json.append("]}").repeat(' ', Math.max(0, length - json.length()));
    return json.toString().getBytes(StandardCharsets.US_ASCII);
  }

  private static String item(RandomGenerator random) {
    var json = new StringBuilder("{\"productId\":\"P-").append(random.nextInt(100_000));
    json.append("\",\"name\":\"").append(oneOf(GOODS, random));
    json.append("\",\"quantity\":").append(random.nextInt(1, 10));
    json.append(",\"unitPriceCents\":").append(random.nextInt(100, 10_000));
    return json.append(",\"currency\":\"EUR\"}").toString();
  }

  private static String oneOf(List<String> choices, RandomGenerator random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
