package io.millrace.protocol.generator;

import java.util.List;

/** A record to generate: a whole message or a nested struct. */
record Struct(String name, Versions versions, String about, List<Field> fields) {

  Struct {
    fields = List.copyOf(fields);
  }
}
