package io.millrace.connect.hosted;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import org.apache.avro.Schema;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * How a sink gets the timestamps of Avro for which Connect has no type: those in microseconds, and
 * local ones. A local timestamp is taken as UTC.
 */
enum AvroTimestamps {
  /** As the stored numbers. */
  NUMBERS,

  /** As Connect's timestamps, without their microseconds. */
  MILLIS,

  /**
   * With the schema of Connect's timestamps, but with an OffsetDateTime as the value. Iceberg's
   * sink accepts that, although Connect's own validation does not.
   */
  MICROS;

  static final String SETTING = "timestamps";

  static AvroTimestamps of(@Nullable Object setting) {
    return switch (setting == null ? "numbers" : setting.toString()) {
      case "numbers" -> NUMBERS;
      case "millis" -> MILLIS;
      case "micros" -> MICROS;
      default -> throw new ConfigException(SETTING, setting, "expected numbers, millis or micros");
    };
  }

  boolean converts(Schema avro) {
    if (this == NUMBERS || avro.getLogicalType() == null) {
      return false;
    }
    return switch (avro.getLogicalType().getName()) {
      case "timestamp-micros", "local-timestamp-micros", "local-timestamp-millis" -> true;
      default -> false;
    };
  }

  Object convert(Schema avro, long stored) {
    boolean hasMicros = avro.getLogicalType().getName().endsWith("-micros");
    Instant instant = Instant.EPOCH.plus(stored, hasMicros ? ChronoUnit.MICROS : ChronoUnit.MILLIS);
    return this == MICROS && hasMicros ? instant.atOffset(ZoneOffset.UTC) : Date.from(instant);
  }
}
