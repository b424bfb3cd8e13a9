package io.millrace.connect.hosted;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.storage.Converter;
import org.jspecify.annotations.Nullable;

/**
 * The default key converter, which treats a key as a JSON object or else as text. Connect's JSON
 * converter fails on a plain key such as {@code alice}.
 */
public final class JsonKeys implements Converter {
  private final JsonConverter json = new JsonConverter();

  @Override
  public void configure(Map<String, ?> configs, boolean isKey) {
    json.configure(Map.of("schemas.enable", "false", "decimal.format", "NUMERIC"), isKey);
  }

  @Override
  public byte @Nullable [] fromConnectData(
      String topic, @Nullable Schema schema, @Nullable Object key) {
    return key instanceof String text
        ? text.getBytes(UTF_8)
        : json.fromConnectData(topic, schema, key);
  }

  @Override
  public SchemaAndValue toConnectData(String topic, byte @Nullable [] key) {
    if (key == null) {
      return SchemaAndValue.NULL;
    }
    SchemaAndValue text = new SchemaAndValue(Schema.OPTIONAL_STRING_SCHEMA, new String(key, UTF_8));
    try {
      return key.length > 0 && key[0] == '{' ? json.toConnectData(topic, key) : text;
    } catch (DataException notJson) {
      return text;
    }
  }
}
