package io.millrace.connect.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.report.RootCause;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The state of a connector and its tasks.
 *
 * @param type source or sink
 */
public record ConnectorStatus(String name, String type, Part connector, List<Part> tasks) {

  /**
   * A task, or the connector itself.
   *
   * @param task -1 for the connector
   * @param trace empty unless it has failed
   */
  public record Part(String name, int task, String state, String worker, String trace) {
    /** Starts the first line of the trace of a task that the worker has stopped restarting. */
    public static final String GIVEN_UP = "It is not restarted, because ";

    /** Starts the cause of a task that is shown as failed, although it runs. */
    public static final String STALLED = "no progress: ";

    public boolean isStalled() {
      return trace.lines().limit(1).anyMatch(line -> line.contains("ConnectException: " + STALLED));
    }

    /** Why the worker has stopped restarting the task, and where the task stands. */
    public Optional<String> givenUp() {
      return trace
          .lines()
          .limit(1)
          .filter(line -> line.contains(GIVEN_UP))
          .map(line -> line.substring(line.indexOf(GIVEN_UP)))
          .findFirst();
    }

    public String title() {
      return task < 0 ? "connector " + name : "task " + task + " of " + name;
    }

    public boolean isFailed() {
      return state.equals("FAILED");
    }

    public String cause() {
      return RootCause.of(trace);
    }
  }

  static ConnectorStatus of(JsonNode status, UnaryOperator<String> hide) {
    String name = status.path("name").asText();
    Function<JsonNode, Part> part =
        json ->
            new Part(
                name,
                json.path("id").asInt(-1),
                json.path("state").asText(),
                json.path("worker_id").asText(),
                json.hasNonNull("trace") ? hide.apply(json.path("trace").asText()) : "");
    return new ConnectorStatus(
        name,
        status.path("type").asText(),
        part.apply(status.path("connector")),
        status.path("tasks").valueStream().map(part).toList());
  }

  public Stream<Part> parts() {
    return Stream.concat(Stream.of(connector), tasks.stream());
  }

  public Stream<Part> failed() {
    return parts().filter(Part::isFailed);
  }

  /**
   * The combined state of the connector and its tasks. Connect itself calls a connector RUNNING
   * even if all its tasks have failed.
   */
  public String state() {
    if (failed().findAny().isPresent()) {
      return "FAILED";
    }
    if (tasks.isEmpty() && connector.state().equals("RUNNING")) {
      return "NO_TASKS";
    }
    return parts()
        .map(Part::state)
        .filter(state -> !state.equals("RUNNING"))
        .findFirst()
        .orElse("RUNNING");
  }

  public long runningTasks() {
    return tasks.stream().filter(task -> task.state().equals("RUNNING")).count();
  }
}
