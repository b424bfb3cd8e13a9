package io.millrace.tools.e2e;

import io.millrace.tools.CommandNode;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base of tests that hold for Apache Kafka too. They share a node in this process, or use the
 * broker that {@code -Dmillrace.bootstrap=host:port} names.
 */
abstract class AnyBroker {
  private static final String GIVEN = System.getProperty("millrace.bootstrap", "");
  private static @Nullable CommandNode node;

  final String bootstrap = node == null ? GIVEN : node.bootstrap();

  @BeforeAll
  static void startNode(@TempDir Path directory) throws Exception {
    if (GIVEN.isEmpty()) {
      node = new CommandNode(directory, Map.of());
    }
  }

  @AfterAll
  static void stopNode() {
    if (node != null) {
      node.close();
      node = null;
    }
  }
}
