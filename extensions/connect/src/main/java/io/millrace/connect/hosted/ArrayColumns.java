package io.millrace.connect.hosted;

import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * Turns PostgreSQL's text of an array into a list, with the elements in Debezium's encodings. An
 * array stays text if it has several dimensions or does not start at 1, which a list cannot show.
 */
public final class ArrayColumns {
  /** The schema parameter that marks the text of an array. It has the OID of the array's type. */
  public static final String TYPE = "millrace.array.type";

  private static final String BOXES = "1020";
  private static final Pattern ELEMENT =
      Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|[^,]++", Pattern.DOTALL);
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");
  private static final Pattern USUAL_DATE = Pattern.compile("\\d{4}-.*\\d");
  private static final DateTimeFormatter UTC =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private record Encoding(Schema schema, Function<String, Object> fromText) {}

  private ArrayColumns() {}

  /** Returns the struct itself if it has no arrays. */
  static Struct expand(Struct row) {
    if (row.schema().fields().stream().allMatch(field -> typeOf(field) == null)) {
      return row;
    }
    SchemaBuilder schema = SchemaBuilder.struct().name(row.schema().name()).optional();
    Map<String, @Nullable Object> values = new HashMap<>();
    for (Field field : row.schema().fields()) {
      Object value = row.getWithoutDefault(field.name());
      String type = typeOf(field);
      if (type != null && !type.equals(BOXES) && (value == null || isList((String) value))) {
        Encoding encoding = encoding(type);
        schema.field(field.name(), SchemaBuilder.array(encoding.schema()).optional().build());
        values.put(field.name(), value == null ? null : elements((String) value, encoding));
      } else {
        schema.field(field.name(), field.schema());
        values.put(field.name(), value);
      }
    }
    Struct expanded = new Struct(schema.build());
    values.forEach(expanded::put);
    return expanded;
  }

  private static @Nullable String typeOf(Field field) {
    return field.schema().parameters() == null ? null : field.schema().parameters().get(TYPE);
  }

  private static boolean isList(String array) {
    return array.startsWith("{") && !array.startsWith("{{");
  }

  private static List<@Nullable Object> elements(String array, Encoding encoding) {
    List<@Nullable Object> elements = new ArrayList<>();
    for (Matcher found = ELEMENT.matcher(array).region(1, array.length() - 1); found.find(); ) {
      String text =
          found.group(1) == null ? found.group() : ESCAPE.matcher(found.group(1)).replaceAll("$1");
      elements.add(found.group().equals("NULL") ? null : encoding.fromText().apply(text));
    }
    return elements;
  }

  private static Encoding encoding(String type) {
    return switch (type) {
      case "1000" -> new Encoding(Schema.OPTIONAL_BOOLEAN_SCHEMA, "t"::equals);
      case "1001" ->
          new Encoding(
              Schema.OPTIONAL_BYTES_SCHEMA, hex -> HexFormat.of().parseHex(hex.substring(2)));
      case "1005" -> new Encoding(Schema.OPTIONAL_INT16_SCHEMA, Short::valueOf);
      case "1007" -> new Encoding(Schema.OPTIONAL_INT32_SCHEMA, Integer::valueOf);
      case "1016", "1028" -> new Encoding(Schema.OPTIONAL_INT64_SCHEMA, Long::valueOf);
      case "1021" -> new Encoding(Schema.OPTIONAL_FLOAT32_SCHEMA, Float::valueOf);
      case "1022" -> new Encoding(Schema.OPTIONAL_FLOAT64_SCHEMA, Double::valueOf);
      case "1115", "1182" -> dates(local -> local + "Z");
      case "1185" -> dates(zoned -> UTC.format(OffsetDateTime.parse(zoned)));
      case "1183", "1270" -> new Encoding(Schema.OPTIONAL_STRING_SCHEMA, ArrayColumns::withZone);
      default -> new Encoding(Schema.OPTIONAL_STRING_SCHEMA, text -> text);
    };
  }

  private static Encoding dates(UnaryOperator<String> format) {
    return new Encoding(
        Schema.OPTIONAL_STRING_SCHEMA,
        text -> USUAL_DATE.matcher(text).matches() ? format.apply(text.replace(' ', 'T')) : text);
  }

  /** A time of day in ISO 8601, with Z unless it has another zone. */
  public static String withZone(String time) {
    return time.replaceFirst("^([^+-]*)(\\+00)?$", "$1Z").replaceFirst("[+-]\\d\\d$", "$0:00");
  }
}
