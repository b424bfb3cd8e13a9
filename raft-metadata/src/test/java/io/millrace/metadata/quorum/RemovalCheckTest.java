package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.kv.QuorumStatus;
import io.millrace.metadata.quorum.proto.VoterIdentity;
import io.millrace.metadata.quorum.proto.VoterStatus;
import io.millrace.metadata.quorum.proto.VoterStatus.Formation;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemovalCheckTest {

  private static final VoterIdentity ONE = voter(1, "i");
  private static final VoterIdentity TWO = voter(2, "i");
  private static final VoterStatus SELF = status(TWO, 7, false, ONE, TWO);

  @Test
  void leaderWithoutThisVoter_provesItsRemoval() {
    assertThat(RemovalCheck.isRemoved(SELF, status(ONE, 7, true, ONE))).isTrue();
    assertThat(RemovalCheck.isRemoved(SELF, status(ONE, 8, true, ONE, voter(2, "j")))).isTrue();
    assertThat(RemovalCheck.isRemoved(SELF, status(ONE, 8, true, ONE, TWO))).isFalse();
  }

  @Test
  void followerAndFormerLeader_proveNothing() {
    assertThat(RemovalCheck.isRemoved(SELF, status(ONE, 7, false, ONE))).isFalse();
    assertThat(RemovalCheck.isRemoved(SELF, status(ONE, 6, true, ONE))).isFalse();
  }

  @Test
  void leaderOfAnotherCluster_provesNothing() {
    VoterStatus self = SELF.toBuilder().setClusterId("ours").build();
    VoterStatus.Builder leader = status(ONE, 9, true, ONE).toBuilder();

    assertThat(RemovalCheck.isRemoved(self, leader.setClusterId("theirs").build())).isFalse();
    assertThat(RemovalCheck.isRemoved(self, leader.setClusterId("ours").build())).isTrue();
  }

  @Test
  void voterThatWasCutOffForLong_stillAsksTheOthersWhenItsServerCloses(@TempDir Path directory) {
    VoterStatus leaderless = SELF.toBuilder().setLeaderId(QuorumStatus.NO_LEADER).build();
    try (TestVoters unreachable = new TestVoters(directory, 1)) {
      RemovalCheck check = new RemovalCheck(unreachable, Runnable::run, () -> {});
      for (int second = 0; second < 60; second++) {
        check.tick(leaderless, false, unreachable.addresses());
      }

      assertThat(
              Stream.generate(() -> check.tick(leaderless, true, unreachable.addresses())).limit(7))
          .containsExactly(true, true, true, true, true, true, false);
    }
  }

  private static VoterStatus status(
      VoterIdentity self, long term, boolean leads, VoterIdentity... members) {
    VoterStatus.Builder status =
        VoterStatus.newBuilder()
            .setSelf(self)
            .setFormation(Formation.MEMBER)
            .setTerm(term)
            .setLeads(leads);
    for (VoterIdentity member : members) {
      status.addMembers(member);
    }
    return status.build();
  }

  private static VoterIdentity voter(int id, String incarnation) {
    return Voters.identity(new VoterAddress(id, "localhost", 9093), incarnation);
  }
}
