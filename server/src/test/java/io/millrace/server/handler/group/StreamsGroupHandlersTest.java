package io.millrace.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.StreamsGroupDescribeRequest;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.Subtopology;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.TopicInfo;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.Topology;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import io.millrace.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.millrace.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import io.millrace.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionNode;
import io.millrace.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionSubtopology;
import io.millrace.protocol.message.StreamsGroupTopologyDescriptionUpdateResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocol of KIP-1071 as a client sees it. */
class StreamsGroupHandlersTest extends GroupApiFixture {
  private final List<TopicInfo> wanted = new ArrayList<>();

  @Override
  SortedMap<String, String> createTopics(String group, List<TopicInfo> topics) {
    wanted.addAll(topics);
    return new TreeMap<>(Map.of("state", "too many partitions"));
  }

  private StreamsGroupHeartbeatResponse join(int version, List<TopicInfo> changelogs) {
    Subtopology subtopology =
        new Subtopology(
            "0", List.of("orders"), List.of(), changelogs, List.of(), List.of(), List.of());
    return ask(
        StreamsGroupHeartbeatResponse.class,
        ApiKey.STREAMS_GROUP_HEARTBEAT,
        version,
        StreamsGroupHeartbeatRequest.builder()
            .groupId("s")
            .memberId("m")
            .processId("p")
            .rebalanceTimeoutMs(1_000)
            .topology(new Topology(0, List.of(subtopology)))
            .activeTasks(List.of())
            .standbyTasks(List.of())
            .warmupTasks(List.of())
            .build());
  }

  private StreamsGroupDescribeResponse.DescribedGroup described(int version) {
    return ask(
            StreamsGroupDescribeResponse.class,
            ApiKey.STREAMS_GROUP_DESCRIBE,
            version,
            new StreamsGroupDescribeRequest(List.of("s"), true, version > 0))
        .groups()
        .get(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void memberOfAStreamsGroup_joinsAndIsDescribed(int version) {
    StreamsGroupHeartbeatResponse joined = join(version, List.of());
    assertThat(joined.errorCode()).isZero();
    assertThat(joined.topologyDescriptionRequired()).isEqualTo(version > 0);
    assertThat(wanted).isEmpty();

    assertThat(described(version).members().get(0).clientHost()).isEqualTo("/10.0.0.7");
  }

  @Test
  void internalTopicThatCannotBeCreated_isReportedWithTheReason() {
    StreamsGroupHeartbeatResponse joined =
        join(1, List.of(new TopicInfo("state", 0, (short) 0, List.of())));

    assertThat(wanted).containsExactly(new TopicInfo("state", 3, (short) 0, List.of()));
    assertThat(joined.status())
        .anySatisfy(status -> assertThat(status.statusDetail()).contains("too many partitions"));
  }

  @Test
  void processorsOfATopology_areDescribed() {
    join(1, List.of());
    assertThat(described(1).topologyDescription()).isNull();
    TopologyDescriptionNode source =
        new TopologyDescriptionNode(
            "SOURCE", (byte) 1, List.of("orders"), null, List.of(), List.of());
    TopologyDescription description =
        new TopologyDescription(
            List.of(new TopologyDescriptionSubtopology("0", List.of(source))), List.of());

    assertThat(describe("nobody", description)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID.code());
    assertThat(describe("m", description)).isZero();

    assertThat(String.valueOf(described(1).topologyDescription())).contains("SOURCE", "orders");
    assertThat(join(1, List.of()).topologyDescriptionRequired()).isFalse();
  }

  private short describe(String member, TopologyDescription description) {
    return ask(
            StreamsGroupTopologyDescriptionUpdateResponse.class,
            ApiKey.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
            0,
            new StreamsGroupTopologyDescriptionUpdateRequest("s", member, 0, description))
        .errorCode();
  }
}
