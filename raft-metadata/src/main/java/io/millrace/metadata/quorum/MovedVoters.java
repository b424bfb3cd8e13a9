package io.millrace.metadata.quorum;

import io.millrace.metadata.quorum.proto.VoterIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the voters that were given another address in the configuration. The Raft log has the
 * addresses too, but when all of them change, there is no leader that could write the new ones.
 *
 * <p>The log can also be newer than the configuration: a voter may have moved while the cluster was
 * running. So a file has the configuration that was in use when the log last had the right
 * addresses. Only what differs from it is a change.
 *
 * <p>Confined to the maintenance thread.
 */
final class MovedVoters {

  private static final String FILE = "configured-voters";

  private final Path file;
  private final List<VoterAddress> configured;
  private List<VoterAddress> before;

  /**
   * Reads the file.
   *
   * @param directory the metadata directory
   * @param configured the voters in the present configuration
   */
  MovedVoters(Path directory, List<VoterAddress> configured) {
    this.file = directory.resolve(FILE);
    this.configured = List.copyOf(configured);
    this.before = KnownVoters.readFile(file);
  }

  /** The members whose address has changed, with the new address. */
  List<VoterIdentity> among(List<VoterIdentity> members) {
    List<VoterIdentity> moved = new ArrayList<>();
    for (VoterIdentity member : members) {
      for (VoterAddress now : configured) {
        if (now.nodeId() == member.getNodeId() && isNew(now)) {
          moved.add(Voters.identity(now, member.getIncarnation()));
        }
      }
    }
    return moved;
  }

  private boolean isNew(VoterAddress now) {
    return before.stream().anyMatch(one -> one.nodeId() == now.nodeId() && !one.equals(now));
  }

  /**
   * Called when the log has the right addresses.
   *
   * @param members the voters in the log, including those added since the start, so that later
   *     changes to their addresses are detected
   */
  void settled(List<VoterAddress> members) throws IOException {
    List<VoterAddress> all = new ArrayList<>(configured);
    // Keep the first address, so that a configuration that still has it does not override the log.
    for (List<VoterAddress> others : List.of(before, members)) {
      for (VoterAddress other : others) {
        if (all.stream().noneMatch(one -> one.nodeId() == other.nodeId())) {
          all.add(other);
        }
      }
    }
    if (!before.equals(all)) {
      KnownVoters.writeFile(file, all);
      before = all;
    }
  }
}
