package io.millrace.server.peer;

import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.network.Connection;
import io.millrace.protocol.network.ConnectionConfig;
import io.millrace.protocol.network.ConnectionSecurity;
import io.millrace.protocol.network.ExpectedNode;
import io.millrace.protocol.network.NetworkLoops;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens the connections of this broker to all brokers, including itself. Any thread.
 *
 * @param listener the name of the listener for brokers
 */
public record BrokerDialer(
    int nodeId,
    String listener,
    Supplier<MetadataImage> image,
    NetworkLoops network,
    Security security) {

  /**
   * How the broker authenticates.
   *
   * @param ownAddress the address for connections to itself; null to connect as to any other broker
   */
  public record Security(
      ConnectionSecurity toOthers,
      ConnectionSecurity toSelf,
      @Nullable InetSocketAddress ownAddress) {
    public static final Security NONE =
        new Security(ConnectionSecurity.NONE, ConnectionSecurity.NONE, null);
  }

  /** A dialer whose connections are all on one network thread. */
  BrokerDialer pinned() {
    return new BrokerDialer(nodeId, listener, image, network.pinned(), security);
  }

  /** Sends one request on a connection of its own. */
  public CompletableFuture<ResponseMessage> call(
      int id, ConnectionConfig config, RequestMessage request, Duration timeout) {
    return connect(id, config)
        .thenCompose(
            connection ->
                connection
                    .send(request, timeout)
                    .whenComplete((response, failure) -> connection.close()));
  }

  /** Fails if the broker is unknown or cannot be reached, or another node has its address. */
  public CompletableFuture<Connection> connect(int id, ConnectionConfig config) {
    ExpectedNode expected = new ExpectedNode(image.get().cluster().clusterId(), id);
    InetSocketAddress own = security.ownAddress();
    if (id == nodeId && own != null) {
      return Connection.connect(
          network,
          own.getAddress().getHostAddress(),
          own.getPort(),
          config.withSecurity(security.toSelf()),
          expected);
    }
    BrokerImage broker = image.get().cluster().broker(id);
    Endpoint endpoint = broker == null ? null : broker.endpoint(listener);
    return endpoint == null
        ? CompletableFuture.failedFuture(
            new IllegalStateException("broker " + id + " has no listener " + listener))
        : Connection.connect(
            network,
            endpoint.host(),
            endpoint.port(),
            config.withSecurity(security.toOthers()),
            expected);
  }
}
