package io.millrace.bench.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** A broker's program, with the settings under which it is measured. */
public interface Distribution {
  String name();

  /** Settings besides the ids, listeners and directories. */
  Map<String, String> settings(int nodes);

  /** Prepares the directory of a new node. */
  default void format(Path config) throws IOException, InterruptedException {}

  /** The process that becomes the node. */
  ProcessBuilder command(Path config);
}
