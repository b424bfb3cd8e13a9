package io.millrace.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.legacy.LegacyForm;
import io.millrace.protocol.legacy.LegacyForms;
import io.millrace.protocol.message.ActForUserRequest;
import io.millrace.protocol.message.ActForUserResponse;
import io.millrace.protocol.message.DescribeTiersRequest;
import io.millrace.protocol.message.DescribeTiersResponse;
import io.millrace.protocol.message.DescribeTiersResponse.TieredPartition;
import io.millrace.protocol.message.GetNodeReportRequest;
import io.millrace.protocol.message.GetNodeReportResponse;
import io.millrace.protocol.message.GetNodeReportResponse.ReportValue;
import io.millrace.protocol.message.PrivateRequest;
import io.millrace.protocol.message.PrivateResponse;
import io.millrace.protocol.message.ProbeBrokerRequest;
import io.millrace.protocol.message.ProbeBrokerResponse;
import io.millrace.protocol.message.ReadMetadataChangesRequest;
import io.millrace.protocol.message.ReadMetadataChangesResponse;
import io.millrace.protocol.message.ReadMetadataChangesResponse.StoredChange;
import io.millrace.protocol.message.ReadMetadataRequest;
import io.millrace.protocol.message.ReadMetadataResponse;
import io.millrace.protocol.message.ReadMetadataResponse.StoredEntry;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.protocol.message.RestoreClusterResponse.RestoredPartition;
import io.millrace.protocol.message.RestoreClusterResponse.SavedOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Private requests to a broker that has only Kafka's API keys. */
class OldBrokerTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private final NetworkLoops loops = new NetworkLoops("test", 1);

  record Exchange(ApiKey carrier, PrivateRequest request, PrivateResponse response) {}

  @AfterEach
  void close() {
    loops.close();
  }

  static Stream<Exchange> exchanges() {
    Uuid id = new Uuid(1, 2);
    var tiers =
        TieredPartition.builder()
            .partition(1)
            .localStartOffset(2)
            .uploadedEndOffset(3)
            .localBytes(4)
            .remoteBytes(5)
            .lagBytes(6)
            .lagMs(7)
            .errors(8)
            .lastError("slow")
            .build();
    var restored =
        RestoredPartition.builder()
            .topic("orders")
            .topicId(id)
            .partition(1)
            .startOffset(2)
            .endOffset(3)
            .maxTimestamp(4)
            .build();
    var offset =
        SavedOffset.builder()
            .group("billing")
            .topicId(id)
            .partition(1)
            .offset(2)
            .metadata("m")
            .build();
    var change = new StoredChange("/a", null, "{}", 8, 9, "alice", "AlterConfigs", "deleted");
    return Stream.of(
        new Exchange(
            ApiKey.DESCRIBE_CONFIGS,
            new ReadMetadataRequest("/a", "/ab"),
            new ReadMetadataResponse(
                0, (short) 0, null, List.of(new StoredEntry("/ab", "{}", 3)), 4, "/ac")),
        new Exchange(
            ApiKey.DESCRIBE_CONFIGS,
            new ReadMetadataChangesRequest("/a", 7, false, 0),
            new ReadMetadataChangesResponse(0, (short) 0, null, List.of(change), 8, false)),
        new Exchange(
            ApiKey.DESCRIBE_CONFIGS,
            new GetNodeReportRequest("rebalance", "billing"),
            GetNodeReportResponse.builder().values(List.of(new ReportValue("a", "b"))).build()),
        new Exchange(
            ApiKey.ALTER_CONFIGS,
            new ActForUserRequest("User:alice", ByteBuffer.wrap(new byte[] {127, 0, 0, 1}), 5),
            ActForUserResponse.builder().build()),
        new Exchange(
            ApiKey.API_VERSIONS,
            ProbeBrokerRequest.builder().build(),
            ProbeBrokerResponse.builder()
                .diskDirectory("data")
                .diskFinishedNanos(1)
                .diskPendingNanos(2)
                .build()),
        new Exchange(
            ApiKey.DESCRIBE_LOG_DIRS,
            DescribeTiersRequest.builder().topic("orders").build(),
            DescribeTiersResponse.builder().partitions(List.of(tiers)).build()),
        new Exchange(
            ApiKey.CREATE_TOPICS,
            RestoreClusterRequest.builder()
                .action("topics")
                .after("a")
                .force(true)
                .replicas(2)
                .discard(List.of("old"))
                .dryRun(true)
                .build(),
            RestoreClusterResponse.builder()
                .clusterId("c")
                .notes(List.of("note"))
                .next("b")
                .partitions(List.of(restored))
                .offsets(List.of(offset))
                .build()));
  }

  @ParameterizedTest
  @MethodSource("exchanges")
  void releasedOperation_travelsInItsOldForm(Exchange exchange) throws IOException {
    PrivateRequest asked = exchange.request;
    LegacyForm form = Objects.requireNonNull(LegacyForms.of(asked));
    PrivateResponse refusal = asked.failed(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, null);
    Iterator<ResponseMessage> answers =
        List.of(
                ScriptedPeer.versions(ErrorCode.NONE, exchange.carrier),
                form.wrap(asked, exchange.response),
                form.wrap(asked, refusal))
            .iterator();
    try (var broker =
        new ScriptedPeer((request, out) -> ScriptedPeer.write(out, request, answers.next()))) {
      Connection connection = connect(broker);

      assertThat(connection.send(asked, TIMEOUT).join()).isEqualTo(exchange.response);
      assertThat(connection.send(asked, TIMEOUT).join()).isEqualTo(refusal);
      assertThat(broker.requests)
          .extracting(ScriptedPeer.Request::key)
          .containsExactly(ApiKey.API_VERSIONS, exchange.carrier, exchange.carrier);
    }
  }

  @Test
  void requestThatTheOldFormCannotExpress_isNotSent() throws IOException {
    try (var broker =
        new ScriptedPeer(ScriptedPeer.negotiating((request, out) -> {}, ApiKey.DESCRIBE_CONFIGS))) {
      var answer = connect(broker).send(new ReadMetadataChangesRequest("/", 7, true, 0), TIMEOUT);

      assertThatThrownBy(answer::join)
          .hasMessageContainingAll("ReadMetadataChanges", "Upgrade all nodes");
      assertThat(broker.requests).hasSize(1);
    }
  }

  private Connection connect(ScriptedPeer broker) {
    return Connection.connect(
            loops, "localhost", broker.port(), ConnectionConfig.withClientId("test"))
        .join();
  }
}
