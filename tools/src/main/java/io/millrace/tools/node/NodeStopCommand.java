package io.millrace.tools.node;

import io.millrace.server.config.NodeConfig;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace node stop}. */
@Command(
    name = "stop",
    description =
        "Stops a node on this machine. It first moves its partition leaders to other nodes, so that clients see no errors.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace node stop node-1.properties"})
final class NodeStopCommand implements Callable<Integer> {

  private static final long POLL_MS = 20;

  @Mixin private ConfigOption config;
  @Mixin private Console console;

  @Option(
      names = "--timeout-s",
      paramLabel = "S",
      defaultValue = "60",
      description = "How many seconds to wait. Default: ${DEFAULT-VALUE}.")
  private long timeoutSeconds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    NodeConfig node = config.load();
    Optional<NodeState> state = NodeState.read(ConfigOption.stateFile(node));
    Optional<ProcessHandle> process = state.flatMap(NodeState::process);
    if (process.isEmpty()) {
      if (!Files.exists(node.storage().metadataDir())) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "there is no node with its data in " + node.storage().metadataDir(),
            config.file() == null ? config.hintAtFile("stop").strip() : null);
      }
      tell(node, null);
      return ExitCode.OK;
    }
    long started = System.nanoTime();
    process.get().destroy();
    if (!awaitEnd(state.orElseThrow(), started)) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "node "
              + node.quorum().nodeId()
              + " (pid "
              + process.get().pid()
              + ") is still running after "
              + timeoutSeconds
              + " s",
          "It is still shutting down, which takes longer with many partitions. To wait for it, run"
              + " this command again, or use a higher --timeout-s. 'kill -9 "
              + process.get().pid()
              + "' loses no acknowledged record, but the next start must recover the logs.");
    }
    tell(node, (System.nanoTime() - started) / 1_000_000);
    return ExitCode.OK;
  }

  /** Polls, because {@link ProcessHandle#onExit} also waits until the parent has reaped it. */
  private boolean awaitEnd(NodeState state, long startedNanos) throws InterruptedException {
    while (state.process().isPresent()) {
      if (System.nanoTime() - startedNanos > TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
        return false;
      }
      Thread.sleep(POLL_MS);
    }
    return true;
  }

  /**
   * @param stopMs how long the stop took; null if the node was not running
   */
  private void tell(NodeConfig node, @Nullable Long stopMs) {
    int id = node.quorum().nodeId();
    if (console.json()) {
      Map<String, Object> answer = new LinkedHashMap<>();
      answer.put("node", id);
      answer.put("wasRunning", stopMs != null);
      answer.put("stopMs", stopMs);
      console.printJson(answer);
    } else {
      console.say(
          stopMs == null
              ? "Node "
                  + id
                  + " with its data in "
                  + node.storage().metadataDir()
                  + " is not running."
                  + config.hintAtFile("stop")
              : "Node " + id + " stopped in " + stopMs + " ms.");
    }
  }
}
