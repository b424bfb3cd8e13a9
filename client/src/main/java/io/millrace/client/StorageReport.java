package io.millrace.client;

import java.util.List;

/**
 * The result of a repair or a release of the object store, as messages for the user.
 *
 * @param notes what was done, or would be done
 * @param problems what could not be done
 */
public record StorageReport(List<String> notes, List<String> problems) {
  public StorageReport {
    notes = List.copyOf(notes);
    problems = List.copyOf(problems);
  }
}
