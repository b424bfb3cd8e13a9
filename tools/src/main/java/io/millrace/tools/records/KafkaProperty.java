package io.millrace.tools.records;

import io.millrace.tools.cli.CommandFailure;
import java.util.Locale;

/** Reads the values of {@code --property}. */
final class KafkaProperty {
  private KafkaProperty() {}

  static boolean isOn(String name, String value) {
    return switch (value.strip().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on", "1" -> true;
      case "false", "no", "off", "0" -> false;
      default -> throw CommandFailure.usage(name + " is '" + value + "', expected true or false");
    };
  }
}
