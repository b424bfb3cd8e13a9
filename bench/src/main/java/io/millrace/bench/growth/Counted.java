package io.millrace.bench.growth;

import io.millrace.bench.cluster.Distribution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/** A product with a heap of 512 MB, whose JVMs can report each {@link Count}. */
record Counted(Distribution product, Map<String, String> defaults, String jvmOptions)
    implements Distribution {
  private static final String HEAP = "512m";

  @Override
  public String name() {
    return product.name();
  }

  @Override
  public Map<String, String> settings(int nodes) {
    Map<String, String> settings = new HashMap<>(defaults);
    settings.putAll(product.settings(nodes));
    return settings;
  }

  @Override
  public void adjust(int id, Properties settings) {
    product.adjust(id, settings);
  }

  @Override
  public void format(Path config) throws IOException, InterruptedException {
    product.format(config);
  }

  @Override
  public Map<String, String> clientSettings(Path directory) {
    return product.clientSettings(directory);
  }

  @Override
  public ProcessBuilder command(Path config) {
    ProcessBuilder node = product.command(config);
    node.environment().put("MILLRACE_HEAP", HEAP);
    node.command().replaceAll(word -> word.replaceFirst("^(-Xm[sx]).*", "$1" + HEAP));
    // By default, a full collection leaves some garbage, which would count as live.
    node.environment()
        .put(
            "JDK_JAVA_OPTIONS",
            "-XX:NativeMemoryTracking=summary -XX:MarkSweepDeadRatio=0 " + jvmOptions);
    return node;
  }
}
