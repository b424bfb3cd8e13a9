package io.millrace.metadata.quorum;

import io.millrace.metadata.quorum.proto.VoterIdentity;
import io.millrace.metadata.quorum.proto.VoterStatus;
import io.millrace.metadata.quorum.proto.VoterStatus.Formation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The state of the other voters, for a node that waits for them. Pure.
 *
 * @param silent those that did not answer
 * @param strangers members of a quorum that has no incarnation in common with the one on this
 *     node's disk
 * @param others how many voters there are besides this node
 * @param advice what is wrong with the voters or their configured list; empty if nothing is
 */
public record VoterSurvey(
    List<VoterAddress> silent, List<VoterAddress> strangers, int others, String advice) {

  public VoterSurvey {
    silent = List.copyOf(silent);
    strangers = List.copyOf(strangers);
  }

  /** A survey that found nothing wrong with the configuration. */
  public VoterSurvey(List<VoterAddress> silent, List<VoterAddress> strangers, int others) {
    this(silent, strangers, others, "");
  }

  /** A survey without results. */
  public static final VoterSurvey NOTHING = new VoterSurvey(List.of(), List.of(), 0);

  /**
   * Evaluates the answers.
   *
   * @param nodeId this node
   * @param self this node's own status; null when it is not a voter
   */
  public static VoterSurvey of(
      int nodeId,
      @Nullable VoterStatus self,
      List<VoterAddress> others,
      Map<VoterAddress, VoterStatus> answers) {
    List<VoterAddress> silent = new ArrayList<>();
    List<VoterAddress> strangers = new ArrayList<>();
    boolean member = self != null && self.getFormation() == Formation.MEMBER;
    for (VoterAddress one : others) {
      VoterStatus answer = answers.get(one);
      if (answer == null) {
        silent.add(one);
      } else if (self != null
          && member
          && answer.getFormation() == Formation.MEMBER
          && answer.getMembersList().stream().noneMatch(voter -> knows(self, voter))) {
        strangers.add(one);
      }
    }
    String advice = advice(nodeId, others, answers);
    if (advice.isEmpty() && self != null && member) {
      advice = lostMajority(self, answers.values());
    }
    return new VoterSurvey(silent, strangers, others.size(), advice);
  }

  private static String lostMajority(VoterStatus self, Collection<VoterStatus> answers) {
    List<Integer> members = self.getMembersList().stream().map(VoterIdentity::getNodeId).toList();
    List<Integer> lost =
        answers.stream()
            .filter(
                answer ->
                    answer.getFormation() == Formation.JOINING && !knows(self, answer.getSelf()))
            .map(answer -> answer.getSelf().getNodeId())
            .filter(members::contains)
            .sorted()
            .toList();
    return lost.isEmpty() || 2 * lost.size() < members.size()
        ? ""
        : "the voters "
            + lost
            + " have lost their metadata. If their disks are gone for good, see 'millrace quorum recover --help'";
  }

  /** A voter that was removed while it was down still knows some of the remaining ones. */
  private static boolean knows(VoterStatus self, VoterIdentity voter) {
    return Voters.same(voter, self.getSelf())
        || self.getMembersList().stream().anyMatch(known -> Voters.same(known, voter));
  }

  private static String advice(
      int nodeId, List<VoterAddress> others, Map<VoterAddress, VoterStatus> answers) {
    Set<Integer> configured = new HashSet<>();
    others.forEach(one -> configured.add(one.nodeId()));
    configured.add(nodeId);
    List<String> wrong = new ArrayList<>();
    List<VoterIdentity> members = List.of();
    for (VoterAddress one : others) {
      VoterStatus answer = answers.get(one);
      if (answer == null) {
        continue;
      }
      int id = answer.getSelf().getNodeId();
      if (id != one.nodeId()) {
        wrong.add(one.host() + ":" + one.port() + " is node " + id + ", not " + one.nodeId());
      }
      if (answer.getFormation() == Formation.MEMBER) {
        members = answer.getMembersList();
      }
    }
    for (VoterIdentity member : members) {
      if (!configured.contains(member.getNodeId())) {
        wrong.add("voter " + member.getNodeId() + " is missing");
      }
    }
    if (wrong.isEmpty()) {
      return "";
    }
    String text = "controller.quorum.voters is wrong: " + String.join(", ", wrong);
    return members.isEmpty()
        ? text
        : text
            + ". Set it to "
            + Voters.addresses(members).stream()
                .map(VoterAddress::toString)
                .collect(Collectors.joining(","));
  }

  /** Whether so many voters are silent that the others and this node have no majority. */
  public boolean lacksMajority() {
    return 2 * silent.size() > others;
  }

  /**
   * Whether this node's disk certainly belongs to another cluster: all other voters are members,
   * and none of them knows this one or its peers. A single voter may not know a new member yet.
   */
  public boolean foreign() {
    return others > 1 && strangers.size() == others;
  }
}
