package io.millrace.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster's work on its object store.
 *
 * @param hold why nothing is deleted: {@code restore}, {@code recovery} or {@code repair}; null
 *     without a hold
 * @param failures messages about uploads and jobs that have stopped
 * @param warnings messages about late uploads and recent errors
 */
public record StorageStatus(@Nullable String hold, List<String> failures, List<String> warnings) {
  public StorageStatus {
    failures = List.copyOf(failures);
    warnings = List.copyOf(warnings);
  }
}
