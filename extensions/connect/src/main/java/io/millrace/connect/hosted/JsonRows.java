package io.millrace.connect.hosted;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import io.millrace.connect.ConnectFailure;
import io.millrace.connect.api.SqlNames;
import io.millrace.connect.postgres.Change;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.storage.Converter;
import org.jspecify.annotations.Nullable;

/**
 * Reads a plain JSON object as a row with a schema, which JDBC sinks need. Fractions and very large
 * numbers become text, so that the database converts them without losing digits. So do nested
 * values.
 */
public final class JsonRows implements Converter {
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(
              DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS,
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

  private List<String> required = List.of();

  /**
   * Reads the setting "required", a list of field names. A record that lacks one of them fails in
   * the converter, so that it can go to the dead letter topic.
   */
  @Override
  public void configure(Map<String, ?> configs, boolean isKey) {
    Object fields = configs.get("required");
    required = fields == null ? List.of() : SqlNames.list(fields.toString());
  }

  /** The record for a TRUNCATE has a key without fields. */
  @Override
  public SchemaAndValue toConnectData(String topic, Headers headers, byte @Nullable [] value) {
    Header reset = headers.lastHeader(TableRows.RESET);
    return reset != null && Arrays.equals(reset.value(), "truncate".getBytes(UTF_8))
        ? SchemaAndValue.NULL
        : toConnectData(topic, value);
  }

  @Override
  public SchemaAndValue toConnectData(String topic, byte @Nullable [] value) {
    if (value == null) {
      return SchemaAndValue.NULL;
    }
    JsonNode object = parse(topic, value);
    SchemaBuilder schema = SchemaBuilder.struct();
    object.forEachEntry((name, field) -> schema.field(name, column(field).schema()));
    Struct row = new Struct(schema.build());
    object.forEachEntry((name, field) -> row.put(name, column(field).value()));
    return new SchemaAndValue(row.schema(), row);
  }

  private JsonNode parse(String topic, byte[] value) {
    String problem = "a record in " + topic + " is not a JSON object";
    JsonNode object;
    try (JsonParser parser = new SignedZeros(JSON.createParser(value))) {
      object = JSON.readTree(parser);
    } catch (IOException e) {
      throw new DataException(problem + ": " + ConnectFailure.causeOf(e));
    }
    if (object == null || !object.isObject() || object.isEmpty()) {
      throw new DataException(problem + " with fields");
    }
    for (String field : required) {
      if (!object.hasNonNull(field)) {
        throw new DataException(
            Change.isEvent(object.propertyStream().map(Map.Entry::getKey).toList())
                ? Change.notRows(topic)
                : problem + " with the field " + field);
      }
    }
    return object;
  }

  private static SchemaAndValue column(JsonNode field) {
    if (field.isBoolean()) {
      return new SchemaAndValue(Schema.OPTIONAL_BOOLEAN_SCHEMA, field.booleanValue());
    }
    if (field.isIntegralNumber() && field.canConvertToLong()) {
      return new SchemaAndValue(Schema.OPTIONAL_INT64_SCHEMA, field.longValue());
    }
    return new SchemaAndValue(
        Schema.OPTIONAL_STRING_SCHEMA,
        field.isNull() || field.isTextual() ? field.textValue() : field.toString());
  }

  @Override
  public byte[] fromConnectData(String topic, Schema schema, Object value) {
    throw new DataException("JsonRows is only for sinks; a source writes plain JSON by default");
  }

  /** BigDecimal has no negative zero. Jackson reads a number as a double if it counts as NaN. */
  private static final class SignedZeros extends JsonParserDelegate {
    SignedZeros(JsonParser parser) {
      super(parser);
    }

    @Override
    public boolean isNaN() throws IOException {
      return getText().equals("-0.0");
    }
  }
}
