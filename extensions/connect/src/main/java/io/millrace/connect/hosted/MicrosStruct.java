package io.millrace.connect.hosted;

import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * A struct that also holds the values of {@link AvroTimestamps#MICROS}, which Connect's struct
 * would refuse. Only the untyped getters return these values.
 */
final class MicrosStruct extends Struct {
  private final @Nullable Object[] unchecked;

  MicrosStruct(Schema schema) {
    super(schema);
    unchecked = new Object[schema.fields().size()];
  }

  @Override
  public Struct put(Field field, @Nullable Object value) {
    boolean isUnchecked = hasMicros(value);
    unchecked[field.index()] = isUnchecked ? value : null;
    return isUnchecked ? this : super.put(field, value);
  }

  @Override
  public @Nullable Object get(Field field) {
    Object value = unchecked[field.index()];
    return value != null ? value : super.get(field);
  }

  /** The schemas of {@link AvroToConnect} have no defaults. */
  @Override
  public @Nullable Object getWithoutDefault(String name) {
    return get(name);
  }

  /** The inherited check would take the unchecked fields for missing ones. */
  @Override
  public void validate() {}

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof MicrosStruct struct
        && super.equals(struct)
        && Arrays.equals(unchecked, struct.unchecked);
  }

  @Override
  public int hashCode() {
    return 31 * super.hashCode() + Arrays.hashCode(unchecked);
  }

  private static boolean hasMicros(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return hasMicros(map.keySet()) || hasMicros(map.values());
    }
    return value instanceof Collection<?> items
        ? items.stream().anyMatch(MicrosStruct::hasMicros)
        : value instanceof OffsetDateTime;
  }
}
