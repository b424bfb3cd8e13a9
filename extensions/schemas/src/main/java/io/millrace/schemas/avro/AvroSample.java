package io.millrace.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.text.SampleWalk;
import java.util.Optional;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Makes up one value of an Avro schema. */
final class AvroSample {
  private static final int MAX_FIXED_BYTES = 256;
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final SampleWalk walk = new SampleWalk();

  Optional<JsonNode> of(Schema type) {
    return walk.enter(
        AvroSchema.isNamed(type) ? type.getFullName() : new Object(), () -> value(type));
  }

  private JsonNode value(Schema type) {
    if (type.getLogicalType() instanceof LogicalTypes.Decimal) {
      return JSON.numberNode(0);
    }
    return switch (type.getType()) {
      case NULL -> JSON.nullNode();
      case BOOLEAN -> JSON.booleanNode(false);
      case INT, LONG -> {
        String time = LogicalValues.printTime(type, 0);
        yield time == null ? JSON.numberNode(0) : JSON.textNode(time);
      }
      case FLOAT, DOUBLE -> JSON.numberNode(0.0);
      case STRING ->
          JSON.textNode(
              "uuid".equals(type.getProp("logicalType"))
                  ? "00000000-0000-0000-0000-000000000000"
                  : "");
      case BYTES -> JSON.textNode("");
      case FIXED -> JSON.binaryNode(new byte[Math.min(type.getFixedSize(), MAX_FIXED_BYTES)]);
      case ENUM -> JSON.textNode(type.getEnumSymbols().stream().findFirst().orElse(""));
      case ARRAY -> JSON.arrayNode().addAll(of(type.getElementType()).stream().toList());
      case MAP -> JSON.objectNode();
      case UNION ->
          type.getTypes().stream()
              .filter(branch -> !branch.isNullable())
              .flatMap(branch -> of(branch).stream())
              .findFirst()
              .orElse(JSON.nullNode());
      case RECORD -> {
        ObjectNode record = JSON.objectNode();
        for (Schema.Field field : type.getFields()) {
          of(field.schema()).ifPresent(value -> record.set(field.name(), value));
        }
        yield record;
      }
    };
  }
}
