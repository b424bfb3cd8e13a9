package io.millrace.protocol.quota;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What a quota limits. Each broker enforces it on its own. */
public enum QuotaType {
  /** Bytes of produce requests per second. */
  PRODUCER_BYTE_RATE,
  /** Bytes of fetch responses per second, from topics and queues. */
  CONSUMER_BYTE_RATE,
  /** Time on the broker's network threads, in percent of one thread (KIP-124). */
  REQUEST_PERCENTAGE,
  /** Partitions created or deleted per second (KIP-599). */
  CONTROLLER_MUTATION_RATE,
  /** New connections per second from one address (KIP-612). */
  CONNECTION_CREATION_RATE;

  /** Kafka's name, such as {@code producer_byte_rate}. */
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The type with Kafka's name, or null if there is none. */
  public static @Nullable QuotaType find(String key) {
    return Arrays.stream(values()).filter(type -> type.key().equals(key)).findAny().orElse(null);
  }

  /**
   * The type with Kafka's name.
   *
   * @throws IllegalArgumentException if the entity cannot have such a quota
   */
  public static QuotaType of(QuotaEntity entity, String key) {
    QuotaType type = find(key);
    if (type == null || !type.appliesTo(entity)) {
      throw new IllegalArgumentException(
          "'"
              + key
              + "' is not a quota for "
              + entity
              + ", expected one of "
              + Arrays.stream(values())
                  .filter(one -> one.appliesTo(entity))
                  .map(QuotaType::key)
                  .toList());
    }
    return type;
  }

  /** Addresses have only the quota for connections. Users and client ids have the others. */
  public boolean appliesTo(QuotaEntity entity) {
    return (this == CONNECTION_CREATION_RATE) == (entity.ip() != null);
  }

  /**
   * Checks a limit.
   *
   * @throws IllegalArgumentException unless it is above 0, and a whole number for bytes and
   *     connections
   */
  public void check(double limit) {
    boolean whole = this != REQUEST_PERCENTAGE && this != CONTROLLER_MUTATION_RATE;
    if (Double.isNaN(limit)
        || limit <= 0
        || limit > 0x1p63
        || (whole && limit != Math.rint(limit))) {
      throw new IllegalArgumentException(
          key()
              + " is "
              + limit
              + ", expected a "
              + (whole ? "whole " : "")
              + "number above 0 and at most 2^63");
    }
  }
}
