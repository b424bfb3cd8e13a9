package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.tier.TierContext;
import org.junit.jupiter.api.Test;

class ReplicaContextTest {
  @Test
  void releasedConstructor_keepsItsThrottles_andHasNoRemoteStorage() {
    ReplicaContext given = new Fixture().context;

    var context =
        new ReplicaContext(
            given.nodeId(),
            given.clock(),
            given.config(),
            given.topicConfigs(),
            given.image(),
            given.brokerEpoch(),
            given.standing(),
            given.isrProposer(),
            given.leaderThrottle(),
            given.followerThrottle());

    assertThat(context.leaderThrottle()).isSameAs(given.leaderThrottle());
    assertThat(context.followerThrottle()).isSameAs(given.followerThrottle());
    assertThat(context.tier()).isSameAs(TierContext.NONE);
  }
}
