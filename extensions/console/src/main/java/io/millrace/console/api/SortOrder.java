package io.millrace.console.api;

import io.millrace.console.http.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The order that the parameter {@code sort} asks for: a field, after a minus sign for the largest
 * first. Unknown values come last in both directions.
 */
final class SortOrder<T> {
  private final String wanted;
  private final List<String> fields = new ArrayList<>();
  private @Nullable Comparator<T> order;

  SortOrder(Request request) {
    this.wanted = request.query("sort").orElse("");
  }

  /** Offers a field to sort by. */
  <V extends Comparable<V>> SortOrder<T> by(String field, Function<T, @Nullable V> value) {
    fields.add(field);
    if (wanted.equals(field) || wanted.equals("-" + field)) {
      Comparator<V> values =
          Comparator.nullsLast(
              wanted.equals(field) ? Comparator.<V>naturalOrder() : Comparator.<V>reverseOrder());
      order = (one, other) -> values.compare(value.apply(one), value.apply(other));
    }
    return this;
  }

  /**
   * @throws IllegalArgumentException if the field was not offered
   */
  boolean isGiven() {
    if (order == null && !wanted.isEmpty()) {
      throw new IllegalArgumentException(
          "sort is '"
              + wanted
              + "', expected one of "
              + fields
              + ", with - in front for the largest first");
    }
    return order != null;
  }

  List<T> apply(List<T> rows) {
    return isGiven() ? rows.stream().sorted(order).toList() : rows;
  }
}
