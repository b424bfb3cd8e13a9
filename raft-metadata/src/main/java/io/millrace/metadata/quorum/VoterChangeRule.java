package io.millrace.metadata.quorum;

import io.millrace.metadata.kv.VoterChangeException;
import io.millrace.metadata.quorum.proto.VoterIdentity;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Determines the voters after a change. Pure.
 *
 * <p>A majority of the new voters must answer. Otherwise the quorum would stop, and no command
 * could change it back.
 */
final class VoterChangeRule {

  private VoterChangeRule() {}

  /**
   * The voters after one is added.
   *
   * @param directoryId the data directory of the node
   * @param observer the node, as it announced itself; null if it did not
   * @param isAlive whether a current voter answers the leader
   * @throws VoterChangeException if it cannot be added
   */
  static List<VoterIdentity> add(
      List<VoterIdentity> current,
      int nodeId,
      Uuid directoryId,
      @Nullable VoterIdentity observer,
      Predicate<VoterIdentity> isAlive) {
    if (current.stream().anyMatch(voter -> voter.getNodeId() == nodeId)) {
      throw new VoterChangeException(
          ErrorCode.DUPLICATE_VOTER, "node " + nodeId + " is already a voter");
    }
    if (observer == null) {
      throw new VoterChangeException(
          ErrorCode.INVALID_REQUEST,
          "node "
              + nodeId
              + " does not run as a controller of this cluster. Start it with the address of a"
              + " voter in controller.quorum.bootstrap.servers");
    }
    if (!Voters.directoryId(observer).equals(directoryId)) {
      throw new VoterChangeException(
          ErrorCode.INVALID_REQUEST,
          "node "
              + nodeId
              + " has the directory id "
              + Voters.directoryId(observer)
              + ", not "
              + directoryId);
    }
    List<VoterIdentity> next = new ArrayList<>(current);
    next.add(observer);
    requireReachable(next);
    requireMajority(next, voter -> voter.equals(observer) || isAlive.test(voter));
    return next;
  }

  /**
   * Whether an edited list of voters is added without a request. It must keep all current voters
   * and have an odd length. All new nodes must be running with the same list, so that the quorum
   * does not stay at an even size.
   *
   * @param listedBy the list that a node has announced; empty if there is none
   */
  static boolean growsTo(
      Set<Integer> listed, List<VoterIdentity> current, IntFunction<Set<Integer>> listedBy) {
    List<Integer> voting = current.stream().map(VoterIdentity::getNodeId).toList();
    return listed.size() % 2 == 1
        && listed.containsAll(voting)
        && listed.stream().allMatch(id -> voting.contains(id) || listedBy.apply(id).equals(listed));
  }

  /**
   * The voters after one is removed.
   *
   * @param directoryId the data directory of the voter, so that a late repetition of the request
   *     does not remove a node that was added again
   * @param isAlive whether a current voter answers the leader
   * @throws VoterChangeException if it cannot be removed
   */
  static List<VoterIdentity> remove(
      List<VoterIdentity> current, int nodeId, Uuid directoryId, Predicate<VoterIdentity> isAlive) {
    List<VoterIdentity> next = new ArrayList<>(current);
    boolean found =
        next.removeIf(
            voter -> voter.getNodeId() == nodeId && Voters.directoryId(voter).equals(directoryId));
    if (!found) {
      throw new VoterChangeException(
          ErrorCode.VOTER_NOT_FOUND,
          "node "
              + nodeId
              + " with directory id "
              + directoryId
              + " is not a voter. Voters and their directory ids: "
              + current.stream()
                  .map(voter -> voter.getNodeId() + " " + Voters.directoryId(voter))
                  .toList());
    }
    if (next.isEmpty()) {
      throw new VoterChangeException(
          ErrorCode.INVALID_REQUEST,
          "node " + nodeId + " is the only voter. Add another one before you remove it");
    }
    requireMajority(next, isAlive);
    return next;
  }

  private static void requireMajority(List<VoterIdentity> next, Predicate<VoterIdentity> isAlive) {
    List<Integer> dead =
        next.stream().filter(isAlive.negate()).map(VoterIdentity::getNodeId).toList();
    if (next.size() - dead.size() <= next.size() / 2) {
      throw new VoterChangeException(
          ErrorCode.INVALID_REQUEST,
          "the metadata quorum would stop: of the voters "
              + next.stream().map(VoterIdentity::getNodeId).toList()
              + ", "
              + dead
              + " would not answer. Start or replace "
              + (dead.size() == 1 ? "it" : "them")
              + " first");
    }
  }

  /** Voters on several machines cannot reach one whose address is localhost. */
  private static void requireReachable(List<VoterIdentity> next) {
    List<String> local =
        next.stream()
            .filter(voter -> VoterAddress.isLoopback(voter.getHost()))
            .map(voter -> voter.getNodeId() + "@" + voter.getHost() + ":" + voter.getPort())
            .toList();
    if (!local.isEmpty() && local.size() < next.size()) {
      throw new VoterChangeException(
          ErrorCode.INVALID_REQUEST,
          "voters on other machines cannot reach "
              + local
              + ". Give that node a CONTROLLER listener with a host name, and restart it");
    }
  }
}
