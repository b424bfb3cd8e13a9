package io.millrace.protocol.acl;

import java.util.Locale;

/** A constant with a number in Kafka's protocol. */
public interface WireCode {
  byte code();

  String name();

  /** The name in Kafka's tools, such as {@code DescribeConfigs}. */
  default String title() {
    StringBuilder title = new StringBuilder();
    for (String word : name().split("_", -1)) {
      title.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return title.toString();
  }
}
