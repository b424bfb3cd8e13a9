package io.millrace.console.api;

import io.millrace.console.http.Request;
import io.millrace.schemas.format.ProtoFiles;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks the values of a request. */
final class Inputs {
  private Inputs() {}

  static <T> T required(String name, @Nullable T value) {
    if (value == null) {
      throw new IllegalArgumentException("'" + name + "' is missing");
    }
    return value;
  }

  /** A list that has at least one element, and no null. */
  static <T> List<T> nonEmpty(String name, @Nullable List<T> values) {
    if (values == null || values.isEmpty() || values.stream().anyMatch(Objects::isNull)) {
      throw new IllegalArgumentException("'" + name + "' needs at least one element, and no null");
    }
    return values;
  }

  /** Parses the files of a request. Imports are never looked up on the node's disk. */
  static ProtoFiles protoFiles(@Nullable Map<String, String> texts) {
    Map<String, String> given = Objects.requireNonNullElse(texts, Map.of());
    given.forEach((name, text) -> required("protoFiles." + name, text));
    return new ProtoFiles(given, name -> Optional.empty());
  }

  static int pathNumber(Request request, String name) {
    return (int) number(name, request.path(name), Integer.MAX_VALUE);
  }

  static long number(String name, String text, long max) {
    if (text.matches("\\d{1,19}") && Long.compareUnsigned(Long.parseUnsignedLong(text), max) <= 0) {
      return Long.parseLong(text);
    }
    throw new IllegalArgumentException(
        name + " is '" + text + "', expected a whole number from 0 to " + max);
  }

  /** Milliseconds since the epoch. An earlier time counts as 0. */
  static long time(String text) {
    try {
      return Math.max(0, Instant.parse(text).toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      throw new IllegalArgumentException(
          "time is '" + text + "', expected a time such as 2026-01-31T14:00:00Z", e);
    }
  }

  /** The constant with this {@link #name}. */
  static <E extends Enum<E>> E choice(String name, @Nullable String text, Class<E> type) {
    List<String> names = Arrays.stream(type.getEnumConstants()).map(Inputs::name).toList();
    int index = names.indexOf(required(name, text));
    if (index < 0) {
      throw new IllegalArgumentException(name + " is '" + text + "', expected one of " + names);
    }
    return type.getEnumConstants()[index];
  }

  static <E extends Enum<E>> E choiceOr(String name, @Nullable String text, E fallback) {
    return text == null ? fallback : choice(name, text, fallback.getDeclaringClass());
  }

  /** How the API spells a constant. */
  static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
