package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpareFollowersTest {
  private final SpareFollowers followers = new SpareFollowers();

  @Test
  void followerThatAnswersAfterTheCommit_isSpare() {
    assertThat(followers.flushed(2, 10, 9)).isFalse();
    assertThat(followers.flushed(3, 10, 9)).isFalse();
    assertThat(followers.flushed(4, 10, 10)).isTrue();
  }

  @Test
  void firstCandidate_isNotSpare_evenIfAStoppedVoterHasALowerId() {
    followers.flushed(2, 5, 4);
    followers.flushed(4, 10, 9);
    followers.flushed(5, 10, 9);

    assertThat(followers.flushed(3, 10, 10)).isFalse();
  }
}
