package io.millrace.console.connect;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A connector as its workers last reported it.
 *
 * @param group the group of the workers
 * @param state {@code running} only if all its tasks are
 * @param error the root cause of a failure
 * @param topics those that it has read or written
 */
public record Connector(
    String group,
    String name,
    String state,
    @Nullable String error,
    List<Task> tasks,
    List<String> topics) {
  public record Task(int id, String state, String worker, @Nullable String error) {}
}
