package io.millrace.protocol.generator;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads one schema file: JSON with line comments. */
final class SchemaParser {

  private static final ObjectMapper JSON =
      new ObjectMapper().enable(JsonParser.Feature.ALLOW_COMMENTS);

  private static final JsonNode OWN_FIELDS = ownFields();

  private final Map<String, Struct> parts = new LinkedHashMap<>();
  private Versions valid = Versions.NONE;
  private Versions flexible = Versions.NONE;
  private String message = "";

  private SchemaParser() {}

  static Schema parse(String json) throws IOException {
    return parse(tree(json));
  }

  static Schema parse(JsonNode root) {
    return new SchemaParser().schema(root);
  }

  static JsonNode tree(String json) throws IOException {
    return JSON.readTree(json);
  }

  private Schema schema(JsonNode root) {
    message = root.path("name").asText();
    valid = Versions.parse(root.path("validVersions").asText("none"));
    flexible = Versions.parse(root.path("flexibleVersions").asText("none"));
    for (JsonNode common : root.path("commonStructs")) {
      struct(common.path("name").asText(), common, versions(common, "versions", valid));
    }
    List<Field> fields = new ArrayList<>(fields(root.path("fields"), valid));
    fields.addAll(fields(OWN_FIELDS.path(message), valid));
    Struct message =
        new Struct(root.path("name").asText(), valid, root.path("about").asText(""), fields);
    List<String> listeners = new ArrayList<>();
    root.path("listeners").forEach(listener -> listeners.add(listener.asText()));
    return new Schema(
        root.path("type").asText(),
        root.path("apiKey").asInt(-1),
        valid,
        flexible,
        root.path("latestVersionUnstable").asBoolean(false),
        listeners,
        message,
        List.copyOf(parts.values()));
  }

  private static JsonNode ownFields() {
    try (InputStream file = SchemaParser.class.getResourceAsStream("own-fields.json")) {
      return JSON.readTree(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void struct(String name, JsonNode node, Versions versions) {
    List<Field> fields = new ArrayList<>(fields(node.path("fields"), versions));
    fields.addAll(fields(OWN_FIELDS.path(name), versions));
    fields.addAll(fields(OWN_FIELDS.path(message + "." + name), versions));
    Struct part = new Struct(name, versions, node.path("about").asText(""), fields);
    if (parts.put(name, part) != null) {
      throw new IllegalArgumentException("struct " + name + " is declared twice");
    }
  }

  private List<Field> fields(JsonNode nodes, Versions parent) {
    List<Field> fields = new ArrayList<>();
    for (JsonNode node : nodes) {
      FieldType type = FieldType.parse(node.path("type").asText());
      Versions versions = versions(node, "versions", parent).intersect(parent);
      if (node.has("fields")) {
        struct(type.name(), node, versions);
      }
      // Skip fields that exist in none of the valid versions.
      if (!versions.isEmpty()) {
        fields.add(field(node, type, versions));
      }
    }
    return fields;
  }

  private Field field(JsonNode node, FieldType type, Versions versions) {
    return new Field(
        Names.decapitalise(node.path("name").asText()),
        type,
        versions,
        versions(node, "nullableVersions", Versions.NONE).intersect(versions),
        versions(node, "taggedVersions", Versions.NONE).intersect(versions),
        node.path("tag").asInt(-1),
        versions(node, "flexibleVersions", flexible),
        node.path("ignorable").asBoolean(false),
        text(node.path("default")),
        node.path("about").asText(""));
  }

  private static @Nullable String text(JsonNode node) {
    return node.isMissingNode() ? null : node.asText();
  }

  private static Versions versions(JsonNode node, String name, Versions otherwise) {
    JsonNode value = node.path(name);
    return value.isMissingNode() ? otherwise : Versions.parse(value.asText());
  }
}
