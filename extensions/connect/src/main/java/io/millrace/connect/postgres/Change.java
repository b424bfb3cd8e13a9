package io.millrace.connect.postgres;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A record on its way to a table. Values are text, and nested values are JSON.
 *
 * @param row null for a delete
 * @param oldKey the row's previous key, if an update has changed it
 * @param isEncoded whether the values have Debezium's encodings, such as Base64 for bytes
 * @param mayBePartial whether {@link #UNCHANGED} is a placeholder here
 */
public record Change(
    Map<String, @Nullable String> key,
    @Nullable Map<String, @Nullable String> row,
    @Nullable Map<String, @Nullable String> oldKey,
    boolean isEncoded,
    boolean mayBePartial) {
  /** Stands for a large value that PostgreSQL has left out, because an update did not change it. */
  public static final String UNCHANGED = "__debezium_unavailable_value";

  public boolean lacksValues() {
    return mayBePartial
        && row != null
        && (row.containsValue(UNCHANGED) || row.containsValue(Literals.UNCHANGED_BYTES));
  }

  /** Whether these are the fields of Debezium's change event. */
  public static boolean isEvent(Collection<String> fields) {
    return fields.containsAll(List.of("before", "after", "source", "op"));
  }

  public static String notRows(String topic) {
    return topic
        + " has change events instead of rows. Create its source with --rows, under a new name";
  }
}
