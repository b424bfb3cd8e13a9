package io.millrace.bench.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/** A broker's program, with the settings under which it is measured. */
public interface Distribution {
  String name();

  /** Settings besides the ids, listeners and directories. */
  Map<String, String> settings(int nodes);

  /** Changes the finished settings of one node. */
  default void adjust(int id, Properties settings) {}

  /** The configs of a topic whose records are acknowledged before they are flushed. */
  default Map<String, String> topicConfigsWithoutFlushes() {
    return Map.of();
  }

  /** Prepares the directory of a new node. */
  default void format(Path config) throws IOException, InterruptedException {}

  /** What the administrator's clients need, once the nodes in a directory are formatted. */
  default Map<String, String> clientSettings(Path directory) {
    return Map.of();
  }

  /** The process that becomes the node. */
  ProcessBuilder command(Path config);
}
