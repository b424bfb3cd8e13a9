package io.millrace.simulation;

import static io.millrace.simulation.Invariants.violated;

import java.util.Set;

/**
 * No broker erases the last copy of a record that was acknowledged or read, unless somebody has
 * asked to delete the record. No {@link Excuse} lifts this rule.
 */
final class LastCopyRule {
  private final SimulatedCluster cluster;
  private final Copies copies;
  private final OwedRecords owed;

  LastCopyRule(SimulatedCluster cluster, Copies copies, OwedRecords owed) {
    this.cluster = cluster;
    this.copies = copies;
    this.owed = owed;
  }

  /** Call right after a broker has erased a file or an object with these keys. */
  void check(String path, Set<String> keys) {
    Set<String> gone =
        copies.withoutCopy(
            keys.stream()
                .filter(key -> owed.mustBeKept(key) && !owed.isUncommittedIn(path, key))
                .toList());
    if (!gone.isEmpty() && !owed.isPurgeable(path)) {
      cluster.fail(violated("noBrokerErasesTheLastCopy", path + " had the last copy of " + gone));
    }
  }
}
