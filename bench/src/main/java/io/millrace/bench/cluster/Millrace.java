package io.millrace.bench.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Millrace as its launcher starts it. */
public record Millrace(String name, Path launcher, Map<String, String> overrides)
    implements Distribution {
  /** Lets the launcher build and record class data, which it must not do while nodes run. */
  public void build() throws IOException, InterruptedException {
    System.err.println("Preparing " + launcher);
    Machine.run(new ProcessBuilder(launcher.toString(), "--version"));
  }

  /** Runs a command that must succeed, and returns its output. */
  public String run(List<String> arguments) throws IOException, InterruptedException {
    return Machine.run(withoutBuild(arguments).redirectInput(new File("/dev/null")));
  }

  @Override
  public Map<String, String> topicConfigsWithoutFlushes() {
    return Map.of("flush.before.ack", "false");
  }

  @Override
  public Map<String, String> settings(int nodes) {
    return overrides;
  }

  @Override
  public ProcessBuilder command(Path config) {
    return withoutBuild(List.of("node", "start", config.toString()));
  }

  private ProcessBuilder withoutBuild(List<String> arguments) {
    var process = new ProcessBuilder(launcher.toString());
    process.command().addAll(arguments);
    process.environment().put("MILLRACE_NO_BUILD", "1");
    // The default follows the machine, which several nodes share here.
    process.environment().putIfAbsent("MILLRACE_HEAP", "512m");
    return process;
  }
}
