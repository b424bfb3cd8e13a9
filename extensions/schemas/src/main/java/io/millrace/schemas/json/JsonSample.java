package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.text.SampleWalk;
import java.util.List;
import java.util.Optional;

/** Makes up one value of a JSON schema. The value can break rules such as a pattern. */
final class JsonSample {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final SampleWalk walk = new SampleWalk();

  Optional<JsonNode> of(Subschema schema) {
    Subschema target = schema.target().orElse(schema);
    return target.allowsNothing() ? Optional.empty() : walk.enter(target, () -> value(target));
  }

  private JsonNode value(Subschema schema) {
    for (String pointer : List.of("/const", "/examples/0", "/default", "/enum/0")) {
      if (!schema.node().at(pointer).isMissingNode()) {
        return schema.node().at(pointer);
      }
    }
    if (schema.has("properties") || schema.has("allOf")) {
      return object(schema);
    }
    JsonNode type = schema.get("type");
    return switch ((type.isArray() ? type.path(0) : type).asText()) {
      case "object" -> JSON.objectNode();
      case "array" ->
          JSON.arrayNode()
              .addAll(
                  of(schema.child(schema.get("items"))).stream()
                      .filter(item -> !item.isNull())
                      .toList());
      case "string" -> JSON.textNode("");
      case "integer", "number" ->
          schema.has("minimum") ? schema.get("minimum") : JSON.numberNode(0);
      case "boolean" -> JSON.booleanNode(false);
      default ->
          schema.children(schema.has("oneOf") ? "oneOf" : "anyOf").stream()
              .findFirst()
              .or(schema::target)
              .flatMap(this::of)
              .orElse(JSON.nullNode());
    };
  }

  private JsonNode object(Subschema schema) {
    ObjectNode object = JSON.objectNode();
    for (Subschema part : schema.children("allOf")) {
      JsonNode sample = of(part).orElse(JSON.nullNode());
      if (sample instanceof ObjectNode members) {
        object.setAll(members);
      } else if (!sample.isNull()) {
        return sample;
      }
    }
    for (var property : schema.get("properties").properties()) {
      of(schema.child(property.getValue()))
          .ifPresent(value -> object.set(property.getKey(), value));
    }
    return object;
  }
}
