package io.millrace.schemas.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.schemas.ParsedSchema;
import io.millrace.schemas.SchemaType;
import org.junit.jupiter.api.Test;

/** A sample fits its schema, also if the schema contains itself. */
class SampleTest {
  @Test
  void avro() {
    String schema =
        """
        {"type": "record", "name": "Node", "fields": [
          {"name": "next", "type": ["null", "Node"]},
          {"name": "children", "type": {"type": "array", "items": "Node"}},
          {"name": "note", "type": ["null", "string"]},
          {"name": "day", "type": {"type": "int", "logicalType": "date"}},
          {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 4, "scale": 2}},
          {"name": "hash", "type": {"type": "fixed", "name": "Hash", "size": 2}},
          {"name": "size", "type": {"type": "enum", "name": "Size", "symbols": ["S", "L"]}}]}""";

    assertThat(sample(SchemaType.AVRO, schema))
        .isEqualTo("{next:null,children:[],note:,day:1970-01-01,price:0,hash:AAA=,size:S}");
  }

  @Test
  void protobuf() {
    String schema =
        """
        syntax = "proto3";
        import "google/protobuf/timestamp.proto";
        message Node {
          repeated Node children = 1;
          map<string, int32> counts = 2;
          google.protobuf.Timestamp time = 3;
          Node next = 4;
          oneof id { int64 number = 5; string name = 6; }
        }""";

    assertThat(sample(SchemaType.PROTOBUF, schema))
        .isEqualTo("{children:[],counts:{},time:1970-01-01T00:00:00Z,next:null,number:0}");
  }

  @Test
  void jsonSchema() {
    String schema =
        """
        {"type": "object", "required": ["count"], "definitions": {"size": {"enum": ["S", "L"]}},
         "properties": {
           "next": {"$ref": "#"},
           "count": {"type": "integer", "minimum": 1},
           "sizes": {"type": "array", "items": {"$ref": "#/definitions/size"}},
           "paid": {"oneOf": [{"type": "boolean"}, {"type": "null"}]}}}""";

    assertThat(sample(SchemaType.JSON, schema)).isEqualTo("{count:1,sizes:[S],paid:false}");
  }

  private static String sample(SchemaType type, String text) {
    ParsedSchema schema = SchemaParser.parse(type, text);
    String sample = schema.sample().orElseThrow();
    assertThat(schema.encode(sample)).isNotEmpty();
    return sample.replaceAll("[\\s\"]", "");
  }
}
