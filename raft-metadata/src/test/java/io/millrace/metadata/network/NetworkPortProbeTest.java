package io.millrace.metadata.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.Endpoint;
import io.millrace.protocol.network.FreePorts;
import io.millrace.protocol.network.NetworkLoops;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NetworkPortProbeTest {

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final NetworkLoops loops = new NetworkLoops("probe", 1);

  @AfterEach
  void stop() {
    loops.close();
  }

  @Test
  void closedPorts_refuse() throws Exception {
    assertThat(allRefuse(local(FreePorts.find()), local(FreePorts.find()))).isTrue();
  }

  @Test
  void oneOpenPort_isEnough_andGetsNoBytes() throws Exception {
    try (ServerSocket open = new ServerSocket(0, 50, LOOPBACK)) {
      assertThat(allRefuse(local(FreePorts.find()), local(open.getLocalPort()))).isFalse();

      open.setSoTimeout(30_000);
      try (Socket accepted = open.accept()) {
        accepted.setSoTimeout(30_000);
        assertThat(accepted.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  @Test
  void unknownHost_isNotARefusal() throws Exception {
    assertThat(allRefuse(new Endpoint("P", "[not a host]", 9092, "PLAINTEXT"))).isFalse();
  }

  private boolean allRefuse(Endpoint... endpoints) throws Exception {
    return new NetworkPortProbe(loops).allRefuse(List.of(endpoints)).get(30, TimeUnit.SECONDS);
  }

  private static Endpoint local(int port) {
    return new Endpoint("P", LOOPBACK.getHostAddress(), port, "PLAINTEXT");
  }
}
