package io.millrace.connect.postgres;

import io.millrace.connect.api.Review;
import io.millrace.connect.api.SqlNames;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A column of a table.
 *
 * @param type as SQL declares it, such as {@code character varying(8)[]}
 * @param castType the type without its length, so that a cast to it cuts nothing off
 * @param baseType the catalog's name of the type behind all domains and arrays, such as varchar; or
 *     enum
 * @param modifier the type's length or precision in the catalog's encoding, or -1
 * @param isRequired whether an insert must give a value
 */
record Column(
    String name,
    String type,
    String castType,
    String baseType,
    int modifier,
    boolean isArray,
    boolean isGenerated,
    boolean isAlwaysIdentity,
    boolean isRequired) {
  String sql() {
    return SqlNames.quote(name);
  }

  /** The column with exactly this name, or else the one that SQL would mean without quotes. */
  static Optional<Column> find(List<Column> columns, String name) {
    return Stream.of(name, name.toLowerCase(Locale.ROOT))
        .flatMap(wanted -> columns.stream().filter(column -> column.name.equals(wanted)))
        .findFirst();
  }

  static String missing(Relation table, List<Column> columns, String name) {
    return table.sql()
        + " has no column "
        + name
        + Review.suggestion(name, columns.stream().map(Column::name).toList());
  }
}
