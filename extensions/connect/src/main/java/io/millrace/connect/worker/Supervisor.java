package io.millrace.connect.worker;

import io.millrace.connect.ConnectFailure;
import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.ConnectorStatus;
import io.millrace.connect.api.ConnectorStatus.Part;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts the failed connectors and tasks of this worker. Each worker supervises its own.
 *
 * <p>Debezium's tasks do not report that their database is down: a source starts and shows RUNNING,
 * and a sink fails for another reason. So the connection is tested whenever such a task changes its
 * state, and before it is restarted.
 */
final class Supervisor {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

  private final ConnectRuntime runtime;
  private final ConnectApi api;
  private final String workerId;
  private final RestartSchedule schedule = new RestartSchedule();
  private final Map<String, String> lastStates = new HashMap<>();

  Supervisor(ConnectRuntime runtime, ConnectApi api, String workerId) {
    this.runtime = runtime;
    this.api = api;
    this.workerId = workerId;
  }

  /** Called about once a second. */
  void check(long nowSeconds) {
    List<Part> parts =
        api.statuses().stream()
            .flatMap(ConnectorStatus::parts)
            .filter(part -> part.worker().equals(workerId))
            .toList();
    lastStates.keySet().retainAll(titles(parts.stream()));
    Set<String> due = schedule.due(titles(parts.stream().filter(Part::isFailed)), nowSeconds);
    Map<String, Optional<String>> problems = new HashMap<>();
    for (Part part : parts) {
      boolean hasChanged = !part.state().equals(lastStates.put(part.title(), part.state()));
      boolean isDue = due.contains(part.title());
      if (isDue || (hasChanged && (part.isFailed() || part.state().equals("RUNNING")))) {
        Optional<String> problem =
            part.task() < 0
                ? Optional.empty()
                : problems.computeIfAbsent(part.name(), this::databaseProblem);
        if (problem.isPresent()) {
          fail(part, problem.get());
        } else if (isDue) {
          restart(part);
        }
      }
    }
  }

  private Optional<String> databaseProblem(String connector) {
    try {
      return api.databaseProblem(connector);
    } catch (ConnectFailure e) {
      return Optional.empty(); // the task itself will say what is wrong with its config
    }
  }

  private void restart(Part part) {
    LOG.warn("restarting {}, which failed with {}", part.title(), part.cause());
    // Connect reports FAILED until the task runs. Without this, a task that starts slowly would be
    // restarted again and again.
    runtime.markRestarting(part);
    lastStates.remove(part.title());
    try {
      api.restart(part);
    } catch (ConnectFailure e) {
      fail(part, String.valueOf(e.getMessage()));
    }
  }

  private void fail(Part part, String cause) {
    LOG.warn("{} cannot run, will try again: {}", part.title(), cause);
    // It may have been stopped, deleted or moved meanwhile.
    if (api.status(part.name()).stream()
        .flatMap(ConnectorStatus::parts)
        .anyMatch(now -> now.task() == part.task() && now.worker().equals(workerId))) {
      runtime.markFailed(part, cause);
    }
  }

  private static Set<String> titles(Stream<Part> parts) {
    return parts.map(Part::title).collect(Collectors.toSet());
  }
}
