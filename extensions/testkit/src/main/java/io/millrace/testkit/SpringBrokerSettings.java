package io.millrace.testkit;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/** Reads the size, ports and settings of a cluster from an {@link EmbeddedKafka}. */
final class SpringBrokerSettings {
  private static final Pattern PLAIN_LISTENER = Pattern.compile("PLAINTEXT://[^,]*:(\\d{1,5})");

  /** Tests set these to work around Kafka's choices, and do not depend on them. */
  private static final List<String> IGNORED = List.of("port", "log.dir", "log.dirs");

  private SpringBrokerSettings() {}

  static MillraceClusterBuilder of(EmbeddedKafka annotation, UnaryOperator<String> placeholders) {
    MillraceClusterBuilder builder =
        MillraceCluster.builder()
            .nodes(annotation.value() != 1 ? annotation.value() : annotation.count())
            .setting("num.partitions", Integer.toString(annotation.partitions()));
    if (IntStream.of(annotation.ports()).anyMatch(port -> port != 0)) {
      builder.ports(IntStream.of(annotation.ports()).boxed().toList());
    }
    Properties properties = properties(annotation, placeholders);
    for (String key : properties.stringPropertyNames()) {
      String value = properties.getProperty(key).strip();
      Matcher listener = PLAIN_LISTENER.matcher(value);
      if (key.equals("listeners") && listener.matches()) {
        builder.ports(List.of(Integer.valueOf(listener.group(1))));
      } else if (!IGNORED.contains(key)) {
        builder.setting(key, value);
      }
    }
    return builder;
  }

  private static Properties properties(
      EmbeddedKafka annotation, UnaryOperator<String> placeholders) {
    Properties properties = new Properties();
    String location = placeholders.apply(annotation.brokerPropertiesLocation());
    try {
      if (!location.isBlank()) {
        PropertiesLoaderUtils.fillProperties(
            properties, new DefaultResourceLoader().getResource(location));
        properties.replaceAll((key, value) -> placeholders.apply(value.toString()));
      }
      String lines = String.join("\n", annotation.brokerProperties());
      properties.load(new StringReader(placeholders.apply(lines)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read brokerPropertiesLocation " + location, e);
    }
    return properties;
  }
}
