package io.millrace.client;

import java.util.List;

/**
 * How to restore a cluster from its object store.
 *
 * @param dryRun only reports what would be restored
 * @param force takes over the store even if its cluster is still running
 * @param replicationFactor for all topics; -1 keeps that of each topic
 * @param discard topics to leave out. Their objects are deleted after the release
 * @param acceptLoss restores the rest if objects are missing or damaged
 * @param verify downloads all records, and compares them with their checksums
 * @param latestOffsets gives groups their last saved offsets, even if records that they may have
 *     written are lost
 */
public record RestoreOptions(
    boolean dryRun,
    boolean force,
    int replicationFactor,
    List<String> discard,
    boolean acceptLoss,
    boolean verify,
    boolean latestOffsets) {
  public static final RestoreOptions DEFAULT = new RestoreOptions(false, false, -1, List.of());

  public RestoreOptions {
    discard = List.copyOf(discard);
  }

  /** Accepts no loss, downloads no records, and sets groups back where that is needed. */
  public RestoreOptions(
      boolean dryRun, boolean force, int replicationFactor, List<String> discard) {
    this(dryRun, force, replicationFactor, discard, false, false, false);
  }
}
