package io.millrace.console.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of the API. Longs are strings, because JavaScript rounds numbers above 2^53.
 * Thread-safe.
 */
public final class Json {
  private static final int MAX_DEPTH = 100;

  /** A token of two bytes can become an object of a hundred. */
  private static final int MAX_TOKENS = 100_000;

  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(MAX_DEPTH)
                          .maxTokenCount(MAX_TOKENS)
                          .build())
                  .build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .addModule(valueTypes())
          .build();

  private Json() {}

  public static byte[] write(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot write a " + value.getClass().getName(), e);
    }
  }

  public static <T> T read(byte[] body, Class<T> type) {
    try {
      T value = MAPPER.readValue(body, type);
      if (value == null) {
        throw new HttpException(400, "The body must be a JSON object.");
      }
      return value;
    } catch (IOException e) {
      throw new HttpException(400, explain(e));
    }
  }

  /** Jackson's own messages name Java classes, and quote input that can be a password. */
  private static String explain(Throwable failure) {
    Throwable cause = failure.getCause();
    if (cause instanceof IllegalArgumentException || cause instanceof HttpException) {
      return String.valueOf(cause.getMessage());
    }
    if (failure instanceof StreamConstraintsException
        || cause instanceof StreamConstraintsException) {
      return "The JSON is too complex. The limits are "
          + MAX_DEPTH
          + " levels and "
          + MAX_TOKENS
          + " tokens.";
    }
    if (failure instanceof UnrecognizedPropertyException unknown) {
      return "Unknown field '"
          + unknown.getPropertyName()
          + "'. The fields are "
          + unknown.getKnownPropertyIds()
          + ".";
    }
    if (failure instanceof JsonMappingException mapping) {
      String field =
          mapping.getPath().stream()
              .map(step -> Objects.toString(step.getFieldName(), Integer.toString(step.getIndex())))
              .collect(Collectors.joining("."));
      return field.isEmpty()
          ? "The body must be one JSON object with all required fields."
          : "The field '" + field + "' has the wrong type or is out of range.";
    }
    JsonLocation at =
        failure instanceof JsonProcessingException syntax ? syntax.getLocation() : null;
    return "The body is not valid JSON"
        + (at == null ? "." : " at line " + at.getLineNr() + ", column " + at.getColumnNr() + ".");
  }

  private static SimpleModule valueTypes() {
    SimpleModule module = new SimpleModule();
    for (Class<?> type : List.of(long.class, Long.class, Instant.class, Uuid.class)) {
      module.addSerializer(type, ToStringSerializer.instance);
    }
    writeAs(module, Duration.class, duration -> duration.toMillis() / 1000.0);
    writeAs(module, Optional.class, value -> value.isPresent() ? value.get() : null);
    writeAs(module, OptionalInt.class, value -> value.isPresent() ? value.getAsInt() : null);
    writeAs(module, OptionalLong.class, value -> value.isPresent() ? value.getAsLong() : null);
    return module;
  }

  private static <T> void writeAs(
      SimpleModule module, Class<T> type, Function<T, @Nullable Object> form) {
    module.addSerializer(
        type,
        new JsonSerializer<T>() {
          @Override
          public void serialize(T value, JsonGenerator out, SerializerProvider provider)
              throws IOException {
            provider.defaultSerializeValue(form.apply(value), out);
          }
        });
  }
}
