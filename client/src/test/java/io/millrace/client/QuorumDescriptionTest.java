package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.QuorumDescription.Replica;
import io.millrace.protocol.Uuid;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuorumDescriptionTest {

  @Test
  void voterThatHasNotAnsweredTheLeaderForSeconds_isDead() {
    Replica leader = replica(1, 9, 100_000, 100_000);
    Replica follower = replica(2, 9, 99_500, 99_500);
    Replica dead = replica(3, 7, 90_000, -1);
    QuorumDescription quorum =
        new QuorumDescription(1, 2, 9, List.of(leader, follower, dead), List.of());

    assertThat(quorum.voters()).filteredOn(quorum::isAlive).containsExactly(leader, follower);
  }

  @Test
  void voterThatStoppedAMomentAgo_hasNotAnsweredSince() {
    Replica leader = replica(1, 9, 100_000, 100_000);
    Replica follower = replica(2, 9, 99_800, 99_800);
    Replica stopped = replica(3, 9, 99_000, 99_000);
    Replica neverHeardFrom = replica(4, -1, 99_900, -1);
    QuorumDescription quorum =
        new QuorumDescription(
            1, 2, 9, List.of(leader, follower, stopped, neverHeardFrom), List.of());

    assertThat(quorum.voters())
        .filteredOn(voter -> quorum.hasAnsweredWithin(voter, 500))
        .containsExactly(leader, follower);
  }

  @Test
  void voterWithoutFetchTimestamps_isConsideredAlive() {
    Replica leader = replica(1, 9, -1, -1);
    Replica other = replica(2, 9, -1, -1);
    QuorumDescription quorum = new QuorumDescription(1, 2, 9, List.of(leader, other), List.of());

    assertThat(quorum.isAlive(other)).isTrue();
  }

  private static Replica replica(int id, long end, long lastFetch, long lastCaughtUp) {
    return new Replica(id, Uuid.ZERO, null, end, lastFetch, lastCaughtUp);
  }
}
