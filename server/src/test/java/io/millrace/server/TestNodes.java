package io.millrace.server;

import io.millrace.server.config.NodeConfig;
import io.millrace.server.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Nodes in this process, on ports that were free a moment ago. */
final class TestNodes {
  static final int START_SECONDS = 60;

  private TestNodes() {}

  static Properties single(Path directory) {
    Properties properties = cluster(directory, 1).get(0);
    // The system chooses the client port.
    properties.setProperty(
        "listeners", properties.getProperty("listeners").replaceFirst(":\\d+", ":0"));
    properties.setProperty("log.dirs", directory.toString());
    return properties;
  }

  static List<Properties> cluster(Path directory, int nodes) {
    return EmbeddedCluster.plan(directory, nodes);
  }

  static Node start(Properties properties) {
    return await(Node.start(NodeConfig.from(properties)));
  }

  static <T> T await(CompletableFuture<T> future) {
    return future.orTimeout(START_SECONDS, TimeUnit.SECONDS).join();
  }
}
