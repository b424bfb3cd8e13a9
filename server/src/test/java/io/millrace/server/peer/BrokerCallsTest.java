package io.millrace.server.peer;

import static io.millrace.server.peer.LeaderWaitsTest.broker;
import static io.millrace.server.peer.LeaderWaitsTest.image;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.network.ConnectionSecurity;
import io.millrace.protocol.network.NetworkLoops;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BrokerCallsTest {
  @Test
  void queuedCallsToAFrozenBroker_failWhenItIsReplaced() throws Exception {
    var healthy = broker(List.of());
    var image = new AtomicReference<>(image(healthy, 1));
    try (var frozen = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        var network = new NetworkLoops("test", 1)) {
      var address = (InetSocketAddress) frozen.getLocalSocketAddress();
      var route =
          new BrokerDialer.Security(ConnectionSecurity.NONE, ConnectionSecurity.NONE, address);
      var dialer = new BrokerDialer(1, "PLAINTEXT", image::get, network, route);
      var calls =
          new BrokerCalls<>(
              "test", dialer, Duration.ofHours(1), 1, new BrokerCalls.WholeRequests());
      // So many that their connections, which time out one by one, would outlast the test.
      List<CompletableFuture<ResponseMessage>> answers =
          Stream.generate(() -> calls.ask(1, ApiVersionsRequest.builder().build()))
              .limit(100)
              .toList();

      image.set(image(healthy.withState(true, false), 2));

      assertThat(answers.get(99))
          .failsWithin(Duration.ofMinutes(1))
          .withThrowableThat()
          .withMessageContaining("have taken over from broker 1");
      assertThat(answers).allMatch(CompletableFuture::isCompletedExceptionally);
    }
  }
}
