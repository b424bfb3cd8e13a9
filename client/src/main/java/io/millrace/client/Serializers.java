package io.millrace.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Serializers for common types, compatible with those of Kafka's Java client. Thread-safe. */
public final class Serializers {

  private Serializers() {}

  /** Byte arrays. They are copied, so the caller can reuse them once {@code send} returns. */
  public static Serializer<byte[]> bytes() {
    return (topic, data) -> data.clone();
  }

  /** Text in UTF-8. */
  public static Serializer<String> string() {
    return (topic, data) -> data.getBytes(StandardCharsets.UTF_8);
  }

  /** A long as eight bytes, big-endian. */
  public static Serializer<Long> int64() {
    return (topic, data) -> ByteBuffer.allocate(Long.BYTES).putLong(data).array();
  }
}
