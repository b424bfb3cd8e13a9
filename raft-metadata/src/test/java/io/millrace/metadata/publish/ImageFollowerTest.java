package io.millrace.metadata.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrent.Clock;
import io.millrace.concurrent.ThreadEventLoop;
import io.millrace.metadata.network.ControllerNetwork;
import io.millrace.metadata.network.proto.Request;
import io.millrace.metadata.network.proto.Response;
import io.millrace.metadata.network.proto.Tick;
import io.millrace.metadata.network.proto.WatchEvent;
import io.millrace.metadata.quorum.VoterAddress;
import io.millrace.metadata.simulation.SimulatedScheduler;
import io.millrace.protocol.network.NetworkLoops;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ImageFollowerTest {

  @Test
  void changeOfSource_keepsTheConnectionOpenForOtherRequests() throws Exception {
    NetworkLoops network = new NetworkLoops("test-network", 1);
    try (ThreadEventLoop loop =
            new ThreadEventLoop(
                "test-client", Clock.system(), (on, failure) -> failure.printStackTrace());
        Voter first = new Voter(1);
        Voter leader = new Voter(2)) {
      VoterConnections connections =
          new VoterConnections(
              new ControllerNetwork(network, null),
              loop,
              0,
              List.of(first.address(), leader.address()),
              changed -> {},
              broken -> {});
      Clock standing = new SimulatedScheduler(new SplittableRandom(1)); // no source is ever silent
      ImageFollower follower = new ImageFollower(connections, loop, standing);
      loop.execute(() -> follower.start(() -> {}));
      assertThat(first.nextRequest().getWatch().getEnd()).isFalse();

      first.tellLeader(leader);

      assertThat(leader.nextRequest().getWatch().getEnd()).isFalse();
      assertThat(first.nextRequest().getWatch().getEnd()).isTrue(); // not the end of the stream
      loop.execute(follower::close);
    } finally {
      network.shutdown().get(10, TimeUnit.SECONDS);
    }
  }

  /** Speaks the protocol of a controller port on the test's thread. */
  private static final class Voter implements AutoCloseable {
    private final int nodeId;
    private final ServerSocket server;
    private Socket client = new Socket();

    Voter(int nodeId) throws IOException {
      this.nodeId = nodeId;
      this.server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
      server.setSoTimeout(20_000);
    }

    VoterAddress address() {
      return new VoterAddress(nodeId, "localhost", server.getLocalPort());
    }

    Request nextRequest() throws IOException {
      if (!client.isConnected()) {
        client = server.accept();
        client.setSoTimeout(20_000);
        client.getInputStream().readNBytes(8); // magic
      }
      DataInputStream in = new DataInputStream(client.getInputStream());
      return Request.parseFrom(in.readNBytes(in.readInt()));
    }

    void tellLeader(Voter leader) throws IOException {
      byte[] tick =
          Response.newBuilder()
              .setId(1)
              .setWatch(
                  WatchEvent.newBuilder().setTick(Tick.newBuilder().setLeaderId(leader.nodeId)))
              .build()
              .toByteArray();
      DataOutputStream out = new DataOutputStream(client.getOutputStream());
      out.writeInt(tick.length);
      out.write(tick);
    }

    @Override
    public void close() throws IOException {
      client.close();
      server.close();
    }
  }
}
