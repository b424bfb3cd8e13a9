package io.millrace.protocol.generator;

import java.util.Locale;

/** Naming rules for the generated sources. */
final class Names {

  private Names() {}

  static String declaredType(Field field) {
    return (field.isNullable() ? "@Nullable " : "") + field.type().javaType();
  }

  /** {@code DescribeConfigsRequest} belongs to the API {@code DESCRIBE_CONFIGS}. */
  static String apiConstant(Schema schema) {
    return constant(apiName(schema));
  }

  static String decapitalise(String name) {
    return Character.toLowerCase(name.charAt(0)) + name.substring(1);
  }

  static String constant(String name) {
    return name.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
  }

  /** {@code DescribeConfigsRequest} belongs to the API {@code DescribeConfigs}. */
  static String apiName(Schema schema) {
    return schema.name().replaceAll("(Request|Response)$", "");
  }

  static String javadoc(String text) {
    return text.isEmpty()
        ? "see the schema"
        : text.replace("&", "&amp;")
            .replace("<", "&lt;")
            .replace("@", "&#64;")
            .replace("*/", "* /");
  }
}
