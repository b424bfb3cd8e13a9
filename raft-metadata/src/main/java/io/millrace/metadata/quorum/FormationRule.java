package io.millrace.metadata.quorum;

import io.millrace.metadata.quorum.proto.VoterIdentity;
import io.millrace.metadata.quorum.proto.VoterStatus;
import io.millrace.metadata.quorum.proto.VoterStatus.Formation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Decides what a voter with empty storage does, depending on the answers of the others. Pure.
 *
 * <ul>
 *   <li>If a member's list contains this incarnation, start with that list. This voter belongs to
 *       the quorum and has never voted.
 *   <li>If a member's list does not contain it, ask to be added to the quorum.
 *   <li>If all voters answer and are empty, none has ever voted: start with all of them. Voters
 *       that do this at the same time use the same list.
 *   <li>Otherwise wait, because a voter that does not answer may be a member.
 * </ul>
 */
final class FormationRule {

  private FormationRule() {}

  /**
   * Decides what this voter does next.
   *
   * @param self this voter, whose storage is empty
   * @param configured all configured voters, including this one
   * @param answers the answers of the others, by node id; voters without one are missing
   */
  static Decision decide(
      VoterIdentity self, List<VoterAddress> configured, Map<Integer, VoterStatus> answers) {
    List<VoterIdentity> members = new ArrayList<>();
    for (VoterStatus answer : answers.values()) {
      if (answer.getFormation() == Formation.MEMBER) {
        if (answer.getMembersList().stream().anyMatch(member -> Voters.same(member, self))) {
          return new Decision(Action.START, answer.getMembersList(), "");
        }
        members.add(answer.getSelf());
      }
    }
    if (!members.isEmpty()) {
      return new Decision(Action.JOIN, members, "");
    }
    List<VoterIdentity> all = new ArrayList<>(List.of(self));
    List<String> missing = new ArrayList<>();
    for (VoterAddress voter : configured) {
      if (voter.nodeId() == self.getNodeId()) {
        continue;
      }
      VoterStatus answer = answers.get(voter.nodeId());
      if (answer == null) {
        missing.add(voter + " does not answer");
      } else if (answer.getSelf().getNodeId() != voter.nodeId()) {
        missing.add(voter + " answers as node " + answer.getSelf().getNodeId());
      } else if (answer.getFormation() != Formation.EMPTY) {
        missing.add(voter + " is not ready yet");
      } else {
        all.add(Voters.identity(voter, answer.getSelf().getIncarnation()));
      }
    }
    if (!missing.isEmpty()) {
      return new Decision(Action.WAIT, List.of(), String.join(", ", missing));
    }
    all.sort(Comparator.comparingInt(VoterIdentity::getNodeId));
    return new Decision(Action.START, all, "");
  }

  enum Action {
    /** Start with the voters of the decision. */
    START,
    /** Ask the voters of the decision to be added. */
    JOIN,
    WAIT
  }

  /**
   * What to do now.
   *
   * @param reason what this voter is waiting for
   */
  record Decision(Action action, List<VoterIdentity> voters, String reason) {
    Decision {
      voters = List.copyOf(voters);
    }
  }
}
