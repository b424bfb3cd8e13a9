package io.millrace.client;

import java.util.List;

/**
 * How to restore a cluster from its object store.
 *
 * @param dryRun only reports what would be restored
 * @param force takes over the store even if its cluster is still running
 * @param replicationFactor for all topics; -1 keeps that of each topic
 * @param discard topics to leave out. Their objects are deleted after the restore
 */
public record RestoreOptions(
    boolean dryRun, boolean force, int replicationFactor, List<String> discard) {
  public static final RestoreOptions DEFAULT = new RestoreOptions(false, false, -1, List.of());

  public RestoreOptions {
    discard = List.copyOf(discard);
  }
}
