package io.millrace.metadata.quorum;

import io.millrace.protocol.tls.NodeTrust;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;

/**
 * Secures the connections of Ratis. It connects to other voters with this node's certificate. Its
 * own server on the loopback interface is plain, and answers only connections that the controller
 * port has relayed. So other users of the machine cannot bypass that port. Thread-safe.
 */
public final class RaftAccess {
  private final @Nullable NodeTrust trust;
  private final Set<SocketAddress> relays = ConcurrentHashMap.newKeySet();

  /**
   * @param trust null if the nodes do not use TLS; then anybody has access
   */
  public RaftAccess(@Nullable NodeTrust trust) {
    this.trust = trust;
  }

  public @Nullable NodeTrust trust() {
    return trust;
  }

  /**
   * Admits the connection from this address. No other process can use the address while the
   * connection is open.
   */
  public void relayOpened(SocketAddress from) {
    relays.add(from);
  }

  public void relayClosed(SocketAddress from) {
    relays.remove(from);
  }

  void secureClients(Parameters parameters) {
    if (trust != null && trust.connectsWithTls()) {
      GrpcConfigKeys.Server.setTlsConf(
          parameters,
          GrpcTlsConfig.newBuilder()
              .setKeyManager(trust.keyManager())
              .setTrustManager(trust.trustManager())
              .setMutualTls(true)
              .setSslProvider(SslProvider.JDK)
              .build());
    }
  }

  /** Call this last: gRPC runs the last interceptor first. */
  NettyServerBuilder secureServer(NettyServerBuilder server) {
    // Ratis has one TLS setting for both directions, but TLS ends at the controller port.
    return trust == null ? server : server.sslContext(null).intercept(new OnlyRelayed());
  }

  private final class OnlyRelayed implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      SocketAddress from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
      if (from != null && relays.contains(from)) {
        return next.startCall(call, headers);
      }
      call.close(
          Status.UNAUTHENTICATED.withDescription("connect through the controller port"),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }
}
