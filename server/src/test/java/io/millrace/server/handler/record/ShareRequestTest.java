package io.millrace.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.common.concurrent.ManualLoop;
import io.millrace.coordinator.share.ShareReply;
import io.millrace.coordinator.share.state.SharePartitionKey;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.Uuid;
import io.millrace.server.network.Peer;
import io.millrace.server.network.RequestContext;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareRequestTest {
  @ParameterizedTest
  @CsvSource({
    "5, 6, 1 1 1, 3 acknowledge types",
    "5, 5, 5, type 5 is not known",
    "5, 5, 4, needs version 2",
    "6, 5, 1, out of order",
    "2, 5, 1, from 3 on",
    "5, 9223372036854775807, 1, out of order"
  })
  void malformedAcknowledgement_failsOnlyItsPartition(
      long first, long last, String types, String message) {
    RequestContext context =
        new RequestContext(
            ApiKey.SHARE_ACKNOWLEDGE,
            (short) 1,
            false,
            1,
            "test",
            "PLAINTEXT",
            new Peer("test", InetAddress.getLoopbackAddress(), new ManualLoop()));
    ShareRequest request = new ShareRequest(context, "workers", "ann", false);
    SharePartitionKey good = request.name(new Uuid(1, 1), 0);
    SharePartitionKey bad = request.name(new Uuid(1, 1), 1);
    request.acknowledge(good, 0, 1, List.of((byte) 1, (byte) 2), "", false);
    request.acknowledge(bad, 0, 2, List.of((byte) 1), "", false);

    request.acknowledge(
        bad, first, last, Stream.of(types.split(" ")).map(Byte::valueOf).toList(), "", false);

    ShareReply reply =
        new ShareReply(
            ErrorCode.NONE, 1, Map.of(good, ErrorCode.NONE, bad, ErrorCode.NONE), Map.of());
    assertThat(request.errorOf(good, reply)).isEqualTo(ErrorCode.NONE);
    assertThat(request.errorOf(bad, reply)).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(request.messageOf(bad, ErrorCode.INVALID_REQUEST)).contains(message);
  }
}
