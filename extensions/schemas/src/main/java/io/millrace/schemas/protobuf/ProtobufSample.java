package io.millrace.schemas.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.millrace.schemas.text.SampleWalk;
import java.util.Optional;

/** Makes up one message in Protobuf's JSON. */
final class ProtobufSample {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final SampleWalk walk = new SampleWalk();

  Optional<JsonNode> of(Descriptor type) {
    return switch (type.getFullName()) {
      case "google.protobuf.Timestamp" -> Optional.of(JSON.textNode("1970-01-01T00:00:00Z"));
      case "google.protobuf.Duration" -> Optional.of(JSON.textNode("0s"));
      // The other well-known types also have JSON forms of their own, and stay unset.
      default ->
          type.getFullName().startsWith("google.protobuf.")
              ? Optional.empty()
              : walk.enter(type, () -> message(type));
    };
  }

  private JsonNode message(Descriptor type) {
    ObjectNode message = JSON.objectNode();
    for (FieldDescriptor field : type.getFields()) {
      var choice = field.getContainingOneof();
      if (choice == null || choice.getField(0).equals(field)) {
        walk.enter(field, () -> field(field))
            .ifPresent(value -> message.set(field.getName(), value));
      }
    }
    return message;
  }

  private JsonNode field(FieldDescriptor field) {
    if (field.isMapField()) {
      return JSON.objectNode();
    }
    JsonNode value =
        switch (field.getJavaType()) {
          case INT, LONG, FLOAT, DOUBLE -> JSON.numberNode(0);
          case BOOLEAN -> JSON.booleanNode(false);
          case STRING, BYTE_STRING -> JSON.textNode("");
          case ENUM -> JSON.textNode(field.getEnumType().getValues().get(0).getName());
          case MESSAGE -> of(field.getMessageType()).orElse(JSON.nullNode());
        };
    if (!field.isRepeated()) {
      return value;
    }
    return value.isNull() ? JSON.arrayNode() : JSON.arrayNode().add(value);
  }
}
