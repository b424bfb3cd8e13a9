package io.millrace.connect.hosted;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericFixed;
import org.apache.avro.generic.GenericRecord;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Maps one Avro schema and its values to Connect. A union of several types becomes a struct with a
 * field for each. Defaults are left out, because Connect would put them in place of nulls.
 */
final class AvroToConnect {
  private record Use(String recordName, boolean isOptional) {}

  /** While a record is being mapped, its builder stands for it, which allows recursion. */
  private final Map<Use, org.apache.kafka.connect.data.Schema> records = new HashMap<>();

  private final Schema source;
  private final AvroTimestamps timestamps;
  private final org.apache.kafka.connect.data.Schema result;

  AvroToConnect(Schema avro, AvroTimestamps timestamps) {
    this.timestamps = timestamps;
    source = avro;
    result = map(avro, false);
  }

  SchemaAndValue convert(@Nullable Object value) {
    return new SchemaAndValue(result, convert(source, result, value));
  }

  private org.apache.kafka.connect.data.Schema map(Schema avro, boolean isOptional) {
    if (avro.isUnion() && branches(avro).size() == 1) {
      return map(branches(avro).get(0), avro.isNullable());
    }
    SchemaBuilder builder = builder(avro);
    restoreProperties(avro, builder);
    if (isOptional || avro.isNullable()) {
      builder.optional();
    }
    if (avro.getType() != Schema.Type.RECORD) {
      return builder.build();
    }
    Use use = new Use(avro.getFullName(), isOptional);
    if (records.putIfAbsent(use, builder) == null) {
      for (Schema.Field field : avro.getFields()) {
        builder.field(
            Objects.toString(field.getProp(ConnectToAvro.NAME), field.name()),
            map(field.schema(), false));
      }
      records.put(use, builder.build());
    }
    return requireNonNull(records.get(use));
  }

  private SchemaBuilder builder(Schema avro) {
    if (avro.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
      return Decimal.builder(decimal.getScale())
          .parameter(ConnectToAvro.PRECISION, Integer.toString(decimal.getPrecision()));
    }
    String kind =
        avro.getLogicalType() != null
            ? avro.getLogicalType().getName()
            : Objects.toString(avro.getProp(ConnectToAvro.TYPE), "");
    return switch (avro.getType()) {
      case INT ->
          switch (kind) {
            case "int8" -> SchemaBuilder.int8();
            case "int16" -> SchemaBuilder.int16();
            case "date" -> Date.builder();
            case "time-millis" -> Time.builder();
            default -> SchemaBuilder.int32();
          };
      case LONG ->
          kind.equals("timestamp-millis") || timestamps.converts(avro)
              ? Timestamp.builder()
              : SchemaBuilder.int64();
      case FLOAT -> SchemaBuilder.float32();
      case DOUBLE -> SchemaBuilder.float64();
      case BOOLEAN -> SchemaBuilder.bool();
      case STRING, ENUM, NULL -> SchemaBuilder.string();
      case BYTES, FIXED -> SchemaBuilder.bytes();
      case ARRAY ->
          kind.equals("map")
              ? SchemaBuilder.map(map(pairPart(avro, 0), false), map(pairPart(avro, 1), false))
              : SchemaBuilder.array(map(avro.getElementType(), false));
      case MAP ->
          SchemaBuilder.map(SchemaBuilder.string().build(), map(avro.getValueType(), false));
      case RECORD ->
          SchemaBuilder.struct()
              .name(Objects.toString(avro.getProp(ConnectToAvro.NAME), avro.getFullName()));
      case UNION -> {
        SchemaBuilder choice = SchemaBuilder.struct();
        branches(avro).forEach(branch -> choice.field(branch.getFullName(), map(branch, true)));
        yield choice;
      }
    };
  }

  private static void restoreProperties(Schema avro, SchemaBuilder builder) {
    if (builder.name() == null) {
      builder.name(avro.getProp(ConnectToAvro.NAME));
    }
    if (builder.version() == null
        && avro.getObjectProp(ConnectToAvro.VERSION) instanceof Integer version) {
      builder.version(version);
    }
    if (avro.getObjectProp(ConnectToAvro.PARAMETERS) instanceof Map<?, ?> parameters) {
      parameters.forEach((key, value) -> builder.parameter(key.toString(), value.toString()));
    }
  }

  private @Nullable Object convert(
      Schema avro, org.apache.kafka.connect.data.Schema target, @Nullable Object value) {
    if (value == null) {
      return null;
    }
    if (avro.isUnion()) {
      Schema branch = avro.getTypes().get(GenericData.get().resolveUnion(avro, value));
      if (branches(avro).size() == 1) {
        return convert(branch, target, value);
      }
      Field chosen = target.field(branch.getFullName());
      return newStruct(target).put(chosen, convert(branch, chosen.schema(), value));
    }
    return switch (Objects.toString(target.name(), "")) {
      case Decimal.LOGICAL_NAME -> Decimal.toLogical(target, bytes(value));
      case Date.LOGICAL_NAME -> Date.toLogical(target, (Integer) value);
      case Time.LOGICAL_NAME -> Time.toLogical(target, (Integer) value);
      case Timestamp.LOGICAL_NAME ->
          timestamps.converts(avro)
              ? timestamps.convert(avro, (Long) value)
              : Timestamp.toLogical(target, (Long) value);
      default -> byType(avro, target, value);
    };
  }

  private Object byType(Schema avro, org.apache.kafka.connect.data.Schema target, Object value) {
    return switch (target.type()) {
      case INT8 -> ((Number) value).byteValue();
      case INT16 -> ((Number) value).shortValue();
      case INT32, INT64, FLOAT32, FLOAT64, BOOLEAN -> value;
      case STRING -> value.toString();
      case BYTES -> bytes(value);
      case ARRAY -> {
        List<@Nullable Object> items = new ArrayList<>();
        ((List<?>) value)
            .forEach(item -> items.add(convert(avro.getElementType(), target.valueSchema(), item)));
        yield items;
      }
      case MAP -> dictionary(avro, target, value);
      case STRUCT -> {
        Struct struct = newStruct(target);
        for (Field field : target.fields()) {
          Schema member = avro.getFields().get(field.index()).schema();
          struct.put(
              field, convert(member, field.schema(), ((GenericRecord) value).get(field.index())));
        }
        yield struct;
      }
    };
  }

  private Struct newStruct(org.apache.kafka.connect.data.Schema target) {
    return timestamps == AvroTimestamps.MICROS ? new MicrosStruct(target) : new Struct(target);
  }

  private Object dictionary(
      Schema avro, org.apache.kafka.connect.data.Schema target, Object value) {
    Map<@Nullable Object, @Nullable Object> converted = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> map) {
      map.forEach(
          (key, item) ->
              converted.put(
                  key.toString(), convert(avro.getValueType(), target.valueSchema(), item)));
    } else {
      for (Object item : (List<?>) value) {
        GenericRecord pair = (GenericRecord) item;
        converted.put(
            convert(pairPart(avro, 0), target.keySchema(), pair.get(0)),
            convert(pairPart(avro, 1), target.valueSchema(), pair.get(1)));
      }
    }
    return converted;
  }

  private static Schema pairPart(Schema pairs, int index) {
    return pairs.getElementType().getFields().get(index).schema();
  }

  private static List<Schema> branches(Schema union) {
    return union.getTypes().stream().filter(branch -> !branch.isNullable()).toList();
  }

  static byte[] bytes(Object value) {
    if (value instanceof GenericFixed fixed) {
      return fixed.bytes();
    }
    ByteBuffer buffer = ((ByteBuffer) value).duplicate();
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }
}
