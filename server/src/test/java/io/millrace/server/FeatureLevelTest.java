package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatResponse;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import io.millrace.server.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A feature at level 0 is off at once, and on again when its level is raised. */
class FeatureLevelTest {

  @TempDir Path directory;

  @Test
  void shareGroups_areOffAtLevelZero() throws Exception {
    var join = ShareGroupHeartbeatRequest.builder().groupId("jobs").memberId("a").build();
    assertSwitches(
        "share.version",
        node -> ((ShareGroupHeartbeatResponse) GroupCalls.send(node, join)).errorCode());
  }

  @Test
  void streamsGroups_areOffAtLevelZero() throws Exception {
    var join = StreamsGroupHeartbeatRequest.builder().groupId("counts").memberId("a").build();
    assertSwitches(
        "streams.version",
        node -> ((StreamsGroupHeartbeatResponse) GroupCalls.send(node, join)).errorCode());
  }

  private void assertSwitches(String feature, Function<Node, Short> errorOfJoin) throws Exception {
    try (Node node = EmbeddedCluster.startNode(EmbeddedCluster.planNode(directory));
        Admin admin = Admin.create(Map.of("bootstrap.servers", "localhost:" + node.port()))) {
      update(admin, feature, new FeatureUpdate((short) 0, UpgradeType.SAFE_DOWNGRADE));
      assertThat(errorOfJoin.apply(node)).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());

      update(admin, feature, new FeatureUpdate((short) 1, UpgradeType.UPGRADE));
      assertThat(errorOfJoin.apply(node)).isNotEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
    }
  }

  private static void update(Admin admin, String feature, FeatureUpdate update) throws Exception {
    admin.updateFeatures(Map.of(feature, update), new UpdateFeaturesOptions()).all().get();
  }
}
