package io.millrace.connect.worker;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to restart failed tasks: after 5 seconds, and then twice as late each time, up to a
 * minute.
 */
final class RestartSchedule {
  private static final long FIRST_SECONDS = 5;
  private static final long LONGEST_SECONDS = 60;

  /** A task that fails a while after each start must not begin with the shortest delay again. */
  private static final long FORGET_SECONDS = 300;

  private final Map<String, History> histories = new HashMap<>();

  private static final class History {
    long delay = FIRST_SECONDS;
    long lastFailed;
    @Nullable Long due;
  }

  /** Takes the tasks that are failed at this second, and returns those to restart. */
  Set<String> due(Set<String> failed, long now) {
    histories.values().removeIf(history -> now - history.lastFailed > FORGET_SECONDS);
    failed.forEach(
        task -> histories.computeIfAbsent(task, first -> new History()).lastFailed = now);
    Set<String> due = new TreeSet<>();
    histories.forEach(
        (task, history) -> {
          if (!failed.contains(task)) {
            history.due = null;
          } else if (history.due == null) {
            history.due = now + history.delay;
          } else if (now >= history.due) {
            due.add(task);
            history.due = null;
            history.delay = Math.min(2 * history.delay, LONGEST_SECONDS);
          }
        });
    return due;
  }
}
