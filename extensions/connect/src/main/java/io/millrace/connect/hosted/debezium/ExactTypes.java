package io.millrace.connect.hosted.debezium;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import io.millrace.connect.hosted.ArrayColumns;
import io.millrace.connect.postgres.Change;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.jspecify.annotations.Nullable;

/** Keeps PostgreSQL's own text for the types that Debezium would change or leave out. */
public final class ExactTypes implements CustomConverter<SchemaBuilder, RelationalColumn> {
  private static final int TIME = 1083;
  private static final int TIMETZ = 1266;
  private static final int BIT = 1560;

  /** More bits may be left out of an update, which Debezium has no placeholder for. */
  private static final int INLINE_BITS = 128;

  /** The OIDs of the types that Debezium handles. A domain has the OID of its base type. */
  private static final Set<Integer> LEFT_TO_DEBEZIUM =
      Stream.of(
              List.of(16, 20, 21, 23, 26, 700, 701, 790, 1700), // boolean and numbers
              List.of(17, 18, 25, 1042, 1043), // bytea and text
              List.of(1082, 1114, 1184, 1186), // date, timestamps and interval
              List.of(114, 142, 2950, 3802), // json, xml and uuid
              List.of(600, 601, 603, 628, 718)) // shapes of a fixed size
          .flatMap(List::stream)
          .collect(Collectors.toSet());

  private static final Pattern EXTENSIONS =
      Pattern.compile("hstore|_?(geometry|geography)|vector|halfvec|sparsevec");

  @Override
  public void configure(Properties settings) {}

  @Override
  public void converterFor(
      RelationalColumn column, ConverterRegistration<SchemaBuilder> registration) {
    boolean isShortBits = column.nativeType() == BIT && column.length().orElse(1) <= INLINE_BITS;
    if (isShortBits
        || LEFT_TO_DEBEZIUM.contains(column.nativeType())
        || EXTENSIONS.matcher(column.typeName()).matches()) {
      return;
    }
    SchemaBuilder schema = SchemaBuilder.string().optional();
    if (column.jdbcType() == Types.ARRAY) {
      schema.parameter(ArrayColumns.TYPE, Integer.toString(column.nativeType()));
    }
    registration.register(schema, value -> text(column, value));
  }

  private static @Nullable String text(RelationalColumn column, @Nullable Object value) {
    // Debezium also passes the column's default, already in its own encoding.
    if (value == null || value == column.defaultValue()) {
      return null;
    }
    if (value.getClass() == Object.class) {
      return Change.UNCHANGED;
    }
    if (value instanceof Map<?, ?> hstore) {
      return new ObjectMapper().valueToTree(hstore).toString();
    }
    return column.nativeType() == TIME || column.nativeType() == TIMETZ
        ? ArrayColumns.withZone(value.toString())
        : value.toString();
  }
}
