package io.millrace.bench.metadata;

import io.millrace.bench.cluster.Ports;
import io.millrace.bench.cluster.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** The processes and files of a three-node ZooKeeper or etcd cluster. Nodes are numbered from 0. */
final class Ensemble implements AutoCloseable {
  static final int SIZE = 3;

  private final Path directory;
  private final List<Process> processes = new CopyOnWriteArrayList<>();
  private final Thread exitHook = new Thread(this::destroy);

  Ensemble(Path scratch) throws IOException {
    directory =
        Files.createTempDirectory(Files.createDirectories(scratch), "ensemble-").toAbsolutePath();
    Runtime.getRuntime().addShutdownHook(exitHook);
  }

  /** A free address on loopback for each node. */
  static List<String> addresses() throws IOException {
    List<String> addresses = new ArrayList<>();
    while (addresses.size() < SIZE) {
      addresses.add("127.0.0.1:" + Ports.next());
    }
    return addresses;
  }

  Path directory(int node) throws IOException {
    return Files.createDirectories(directory.resolve("node-" + node));
  }

  /** Starts the next node. */
  void launch(String... command) throws IOException {
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(log(processes.size()).toFile())
            .start());
  }

  void await(String what, Callable<Boolean> condition) throws Exception {
    Wait.until(
        what,
        () -> {
          for (int node = 0; node < processes.size(); node++) {
            if (!processes.get(node).isAlive()) {
              throw new IOException(
                  "a node of " + what + " has ended:\n" + Files.readString(log(node)));
            }
          }
          return condition.call();
        });
  }

  private Path log(int node) {
    return directory.resolve("node-" + node + ".log");
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(exitHook);
    destroy();
  }

  private void destroy() {
    processes.forEach(node -> node.destroyForcibly().onExit().join());
    try (var files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
