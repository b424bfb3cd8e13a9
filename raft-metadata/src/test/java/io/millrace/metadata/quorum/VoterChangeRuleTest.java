package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.kv.QuorumStatus;
import io.millrace.metadata.kv.VoterChangeException;
import io.millrace.metadata.quorum.proto.VoterIdentity;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class VoterChangeRuleTest {

  private static final VoterIdentity ONE = voter(1, "a");
  private static final VoterIdentity TWO = voter(2, "b");
  private static final VoterIdentity THREE = voter(3, "c");
  private static final VoterIdentity FOUR = voter(4, "d");

  @Test
  void editedList_isAdded_ifItIsOdd_keepsTheVoters_andAllNewNodesAgree() {
    List<VoterIdentity> one = List.of(VoterIdentity.newBuilder().setNodeId(1).build());
    Set<Integer> three = Set.of(1, 2, 3);

    assertThat(VoterChangeRule.growsTo(three, one, id -> three)).isTrue();
    assertThat(VoterChangeRule.growsTo(three, one, id -> id == 2 ? three : Set.of())).isFalse();
    assertThat(VoterChangeRule.growsTo(Set.of(1, 2), one, id -> Set.of(1, 2))).isFalse();
    assertThat(VoterChangeRule.growsTo(Set.of(2, 3, 4), one, id -> Set.of(2, 3, 4))).isFalse();
  }

  @Test
  void newVoter_isAddedToTheOthers() {
    assertThat(add(List.of(ONE), TWO)).containsExactly(ONE, TWO);
  }

  @Test
  void nodeThatVotesAlready_isNotAddedAgain() {
    assertRefused(() -> add(List.of(ONE, TWO), voter(2, "e")), ErrorCode.DUPLICATE_VOTER)
        .hasMessage("node 2 is already a voter");
  }

  @Test
  void nodeThatDoesNotRun_isNotAdded() {
    Uuid directory = new Uuid(7, 2);
    assertRefused(
            () -> VoterChangeRule.add(List.of(ONE), 2, directory, null, voter -> true),
            ErrorCode.INVALID_REQUEST)
        .hasMessageContaining("node 2 does not run as a controller of this cluster");
    assertRefused(
            () -> VoterChangeRule.add(List.of(ONE), 2, new Uuid(9, 9), TWO, voter -> true),
            ErrorCode.INVALID_REQUEST)
        .hasMessageContaining("has the directory id " + directory);
  }

  @Test
  void quorumWithDeadVoters_growsOnlyIfAMajorityIsAlive() {
    assertThat(add(List.of(ONE, TWO, THREE), FOUR, 3)).hasSize(4);
    assertRefused(() -> add(List.of(ONE, TWO, THREE), FOUR, 2, 3), ErrorCode.INVALID_REQUEST)
        .hasMessageContaining("of the voters [1, 2, 3, 4], [2, 3] would not answer");
  }

  @Test
  void voterThatOthersCannotReach_isRefused() {
    assertRefused(() -> add(List.of(voter(1, "localhost")), TWO), ErrorCode.INVALID_REQUEST)
        .hasMessageContaining("cannot reach [1@localhost:9093]");
    assertThat(add(List.of(voter(1, "localhost")), voter(2, "127.0.0.1"))).hasSize(2);
  }

  @Test
  void voter_isRemovedOnlyIfAMajorityOfTheRestIsAlive() {
    assertThat(remove(List.of(ONE, TWO, THREE), THREE, 3)).containsExactly(ONE, TWO);
    assertThat(remove(List.of(ONE, TWO), TWO)).containsExactly(ONE);
    assertRefused(() -> remove(List.of(ONE, TWO, THREE), TWO, 3), ErrorCode.INVALID_REQUEST)
        .hasMessageContaining("of the voters [1, 3], [3] would not answer. Start or replace it");
  }

  @Test
  void onlyVoter_isNotRemoved() {
    assertRefused(() -> remove(List.of(ONE), ONE), ErrorCode.INVALID_REQUEST)
        .hasMessageContaining("node 1 is the only voter");
  }

  @Test
  void voterWithAnotherDirectory_isNotRemoved() {
    Uuid other = new Uuid(9, 9);
    assertRefused(
            () -> VoterChangeRule.remove(List.of(ONE, TWO), 2, other, voter -> true),
            ErrorCode.VOTER_NOT_FOUND)
        .hasMessageContaining("node 2 with directory id " + other + " is not a voter");
  }

  private static List<VoterIdentity> add(
      List<VoterIdentity> current, VoterIdentity joiner, Integer... dead) {
    return VoterChangeRule.add(
        current,
        joiner.getNodeId(),
        Voters.directoryId(joiner),
        joiner,
        voter -> !Set.of(dead).contains(voter.getNodeId()));
  }

  private static List<VoterIdentity> remove(
      List<VoterIdentity> current, VoterIdentity removed, Integer... dead) {
    return VoterChangeRule.remove(
        current,
        removed.getNodeId(),
        Voters.directoryId(removed),
        voter -> !Set.of(dead).contains(voter.getNodeId()));
  }

  private static org.assertj.core.api.AbstractThrowableAssert<?, ?> assertRefused(
      ThrowingCallable change, ErrorCode error) {
    return assertThatThrownBy(change)
        .isInstanceOfSatisfying(
            VoterChangeException.class, refused -> assertThat(refused.error()).isEqualTo(error));
  }

  private static VoterIdentity voter(int id, String host) {
    return Voters.identity(
        new VoterAddress(id, host, 9093), QuorumStatus.incarnation(new Uuid(7, id), "5eed"));
  }
}
