package io.millrace.bench.growth;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Lets a program write records and read them in a group, which must get each at least once. */
final class ForeignLoad implements Load {
  private final ProcessBuilder command;
  private final Path errors;
  private final Queue<String> output = new ConcurrentLinkedQueue<>();
  private Process program;

  ForeignLoad(ForeignClient client, NumberedTopic topic, Application login, Path errors)
      throws IOException {
    this.errors = errors;
    this.command = new ProcessBuilder().redirectError(Redirect.appendTo(errors.toFile()));
    command.command().addAll(client.command());
    command.command().addAll(List.of(topic.clients().bootstrap(), topic.name()));
    command.environment().putAll(login.environment());
    this.program = start();
  }

  private Process start() throws IOException {
    Process started = command.start();
    Thread.ofPlatform().daemon().start(() -> started.inputReader().lines().forEach(output::add));
    return started;
  }

  /** Starts the program again if its client has given up, as a service manager would. */
  private void requireRunning() throws IOException {
    if (!program.isAlive()) {
      program = start();
      throw new IOException("the program has ended; see " + errors);
    }
  }

  @Override
  public void write(Receipts receipts) throws IOException {
    requireRunning();
    for (int number : receipts.issue(5)) {
      program.outputWriter().write(number + "\n");
    }
    program.outputWriter().flush();
  }

  @Override
  public void check(Receipts receipts) throws IOException {
    for (String line = output.poll(); line != null; line = output.poll()) {
      String[] words = line.split(" ", -1);
      switch (words[0]) {
        case "acknowledged" -> receipts.acknowledge(Integer.parseInt(words[1]));
        case "read" -> receipts.settle(Integer.parseInt(words[1]));
        default -> throw new IOException("the program has printed: " + line);
      }
    }
    requireRunning();
  }

  @Override
  public void close() {
    program.descendants().forEach(ProcessHandle::destroyForcibly);
    program.destroyForcibly();
  }
}
