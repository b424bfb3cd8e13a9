package io.millrace.tools.node;

import io.millrace.server.Node;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.monitoring.health.SecretFiles;
import io.millrace.server.node.NodeStartException;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NoEffect;
import io.millrace.tools.environment.EnvironmentConfig;
import io.millrace.tools.logging.LogSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace node start}. */
@Command(
    name = "start",
    description = "Runs a node until Ctrl-C, or in the background.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace node start",
      "  millrace node start node-1.properties --daemon",
      "  MILLRACE_NUM_PARTITIONS=6 millrace node start --from-env",
      "  millrace node start --override listeners=PLAINTEXT://:19092 --override log.dirs=data-2",
      "",
      "The last example runs alongside the first one, as a separate cluster. MILLRACE_HEAP sets the heap size, such as 2g.",
      "MILLRACE_JVM_OPTS adds JVM options."
    })
@NoEffect(of = "--wait-s", without = "--daemon")
final class NodeStartCommand implements Callable<Integer> {
  private static final String NAME_CACHE_SECONDS = "networkaddress.cache.ttl";

  @Mixin private ConfigOption config;
  @Mixin private Console console;

  @Option(
      names = "--daemon",
      description =
          "Run in the background. Returns when the node is ready, or when it waits for other nodes to start.")
  private boolean daemon;

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      description = "TRACE, DEBUG, INFO, WARN or ERROR. Default: INFO.")
  private @Nullable String logLevel;

  @Option(
      names = "--log-file",
      paramLabel = "FILE",
      description =
          "File for the node's own log. Default: standard error, or with --daemon millrace.log in metadata.log.dir.")
  private @Nullable Path logFile;

  @Option(
      names = "--wait-s",
      paramLabel = "S",
      defaultValue = "60",
      description =
          "With --daemon: how many seconds to wait until the node is ready. Default: ${DEFAULT-VALUE}.")
  private long waitSeconds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (waitSeconds < 0) {
      throw new CommandFailure(
          ExitCode.USAGE, "--wait-s is " + waitSeconds + ", expected 0 or more", null);
    }
    if (!daemon
        && Security.getProperty(NAME_CACHE_SECONDS) == null
        && System.getProperty("sun.net.inetaddr.ttl") == null) {
      // Machines and containers come back with new addresses. The JVM would keep an old one for 30
      // seconds. It reads these settings at its first lookup.
      Security.setProperty(NAME_CACHE_SECONDS, "2");
      Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }
    NodeConfig node = config.load();
    Path stateFile = ConfigOption.stateFile(node);
    Optional<ProcessHandle> running = NodeState.read(stateFile).flatMap(NodeState::process);
    if (running.isPresent()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "node "
              + node.quorum().nodeId()
              + " is already running (pid "
              + running.get().pid()
              + ")",
          "To run another node, use another log.dirs and other listeners. To stop this one: "
              + config.command("stop"));
    }
    config.environment().ifPresent(environment -> environment.warnings().forEach(this::tell));
    boolean isDefault = config.file() == null && !config.overrides().containsKey("log.dirs");
    String news = NewNodeNotice.of(node.storage().metadataDir(), config.file(), isDefault);
    if (daemon) {
      // The log is written there. In the foreground, the node checks them itself: this class must
      // not create a logger before the log is configured.
      Node.checkAccess(node, Daemon.systemProperties());
      Node.checkDirectories(node);
      Path log = logFile != null ? logFile : stateFile.resolveSibling("millrace.log");
      int code =
          new Daemon(console.err(), config.command("status"))
              .start(arguments(log), stateFile, log, waitSeconds);
      if (code == ExitCode.OK) {
        tell(news);
      }
      return code;
    }
    LogSettings.node(logLevel(), logFile).apply();
    Path file = config.file();
    if (file != null) {
      System.setProperty(SecretFiles.NODE_FILE, file.toAbsolutePath().toString());
    }
    Node.checkAccess(node, System.getProperties());
    config.environment().ifPresent(environment -> environment.checkZooKeeper(this::tell));
    try {
      return NodeProcess.run(node, stateFile, ready -> tellReady(node, news, ready));
    } catch (CompletionException e) {
      throw withVariables(e);
    }
  }

  private String logLevel() {
    return logLevel != null
        ? logLevel
        : config.environment().flatMap(EnvironmentConfig::logLevel).orElse("INFO");
  }

  private void tellReady(NodeConfig node, @Nullable String news, String ready) {
    tell(news);
    console.say(ready);
    if (config.environment().isPresent()) {
      // Scripts and the modules of Testcontainers each wait for one of these texts.
      console.say(
          "For tools that watch Kafka's log: Transitioning from RECOVERY to RUNNING, Kafka Server started, [KafkaServer id="
              + node.quorum().nodeId()
              + "] started (kafka.server.KafkaServer)");
    }
  }

  /** Adds the variables that set the keys in the message of a failed start. */
  private RuntimeException withVariables(CompletionException failure) {
    if (failure.getCause() instanceof NodeStartException cause && !cause.isAboutAccess()) {
      String message = String.valueOf(cause.getMessage());
      String sources =
          config.environment().map(environment -> environment.sourcesOf(message)).orElse("");
      if (!sources.isEmpty()) {
        return new CommandFailure(ExitCode.FAILED, message, sources);
      }
    }
    return failure;
  }

  private void tell(@Nullable String news) {
    if (news != null) {
      console.err().println(news);
    }
  }

  /** The arguments of the background process. */
  private List<String> arguments(Path log) {
    List<String> arguments =
        new ArrayList<>(
            List.of("node", "start", "--log-level", logLevel(), "--log-file", log.toString()));
    if (config.environment().isPresent()) {
      arguments.add("--from-env");
    }
    Path file = config.file();
    if (file != null) {
      arguments.addAll(List.of("--config", file.toString()));
    }
    config
        .overrides()
        .forEach((key, value) -> arguments.addAll(List.of("--override", key + "=" + value)));
    return arguments;
  }
}
