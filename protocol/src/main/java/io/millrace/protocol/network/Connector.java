package io.millrace.protocol.network;

import io.millrace.concurrent.TaskFailures;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.network.ConnectionException.Kind;
import io.millrace.protocol.sasl.ClientLogin;
import io.millrace.protocol.sasl.LoginFailure;
import io.millrace.protocol.tls.NodeRule;
import io.millrace.protocol.tls.TlsFailures;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens one {@link Connection}: looks up the host name, tries its addresses in turn and negotiates
 * versions. Used once. Cancelling the result closes the socket.
 */
final class Connector {
  /**
   * Allows reads of up to 512 KiB. With Netty's limit of 64 KiB, a consumer spends much of its time
   * in system calls.
   */
  private static final AdaptiveRecvByteBufAllocator LARGE_READS =
      new AdaptiveRecvByteBufAllocator(64, 2048, 512 << 10);

  /**
   * The newest ApiVersions version that deployed brokers support. An older broker replies with the
   * versions that it supports.
   */
  private static final short FIRST_ASKED = 4;

  /** From this version on, the broker compares the expected ids with its own. */
  private static final short FIRST_WITH_IDS = 5;

  private final NetworkLoops loops;
  private final String host;
  private final int port;
  private final ConnectionConfig config;
  private final String peer;
  private final CompletableFuture<Connection> result = new CompletableFuture<>();
  private final @Nullable ExpectedNode expected;
  private final short firstAsked;

  /** The addresses that have not been tried. Only one attempt runs at a time. */
  private final Queue<InetAddress> untried = new ArrayDeque<>();

  /** The IP address of the current attempt. */
  private String address = "";

  Connector(
      NetworkLoops loops,
      String host,
      int port,
      ConnectionConfig config,
      @Nullable ExpectedNode expected) {
    this.expected = expected;
    this.firstAsked = expected == null ? FIRST_ASKED : FIRST_WITH_IDS;
    this.loops = loops;
    this.host = host;
    this.port = port;
    this.config = config;
    this.peer = host + ":" + port;
  }

  CompletableFuture<Connection> connect() {
    if (port < 1 || port > 65_535) {
      fail("port is not between 1 and 65535", null);
      return result;
    }
    loops.lookUp(host).whenComplete(this::onAddresses).exceptionally(TaskFailures::reportIfBug);
    return result;
  }

  private void onAddresses(InetAddress @Nullable [] addresses, @Nullable Throwable failure) {
    if (addresses == null) {
      fail(
          failure instanceof UnknownHostException
              ? "host is unknown"
              : "host name lookup failed: " + failure,
          failure);
      return;
    }
    untried.addAll(List.of(addresses));
    tryNextAddress();
  }

  private void skipAddress(String why, @Nullable Throwable cause) {
    if (untried.isEmpty()) {
      fail(why, cause);
    } else {
      tryNextAddress();
    }
  }

  private void tryNextAddress() {
    loops.withBootstrap(
        this::openChannel, failure -> fail(String.valueOf(failure.getMessage()), failure));
  }

  private void openChannel(Bootstrap bootstrap) {
    if (result.isCancelled()) {
      return;
    }
    address = untried.element().getHostAddress();
    InFlightPlaces inFlight = new InFlightPlaces(config.maxInFlight());
    ConnectionHandler handler = new ConnectionHandler(peer, config, inFlight);
    ChannelFuture connecting =
        bootstrap
            .option(ChannelOption.ALLOCATOR, NetworkLoops.ALLOCATOR)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.SO_KEEPALIVE, true)
            .option(
                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                (int) Math.min(Integer.MAX_VALUE, config.connectTimeout().toMillis()))
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.config().setRecvByteBufAllocator(LARGE_READS);
                    config.security().secure(channel, host, port);
                    channel
                        .pipeline()
                        .addLast(
                            config.shareFrames()
                                ? FrameDecoder.forResponses(config.limits())
                                : FrameDecoder.toHeap(config.limits()),
                            OutboundFrameWriter.INSTANCE,
                            handler);
                  }
                })
            .connect(new InetSocketAddress(untried.remove(), port));
    result
        .whenComplete(
            (connection, failure) -> {
              if (result.isCancelled()) {
                connecting.channel().close();
              }
            })
        .exceptionally(TaskFailures::reportIfBug);
    connecting.addListener(
        done -> {
          if (done.isSuccess()) {
            awaitTls(
                connecting.channel(),
                new Connection(connecting.channel(), peer, config, handler, inFlight));
          } else {
            skipAddress(String.valueOf(done.cause().getMessage()), done.cause());
          }
        });
  }

  private void awaitTls(Channel channel, Connection connection) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null) {
      negotiate(connection, firstAsked);
      return;
    }
    Future<?> timeout =
        channel
            .eventLoop()
            .schedule(
                () -> {
                  fail("it accepts connections, but does not finish the TLS handshake", null);
                  connection.close();
                },
                config.connectTimeout().toNanos(),
                TimeUnit.NANOSECONDS);
    tls.handshakeFuture()
        .addListener(
            done -> {
              timeout.cancel(false);
              if (done.isSuccess()) {
                negotiate(connection, firstAsked);
              } else {
                fail(
                    "it closed the connection in the TLS handshake. Is this a TLS port?",
                    done.cause());
              }
            });
  }

  private void negotiate(Connection connection, short version) {
    var request =
        ApiVersionsRequest.builder()
            .clientSoftwareName(config.softwareName())
            .clientSoftwareVersion(config.softwareVersion());
    if (expected != null && version >= FIRST_WITH_IDS) {
      request.clusterId(expected.clusterId()).nodeId(expected.nodeId());
    }
    connection
        .sendAs(request.build(), version, config.connectTimeout())
        .whenComplete(
            (response, failure) -> {
              if (failure != null) {
                Throwable cause =
                    failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
                connection.close();
                fail(
                    cause instanceof ConnectionException known && known.kind() == Kind.TIMED_OUT
                        ? "it accepts connections, but does not answer"
                        : "versions were not negotiated: "
                            + (cause == null ? failure : cause).getMessage(),
                    cause);
              } else {
                onVersions(connection, version, response);
              }
            })
        .exceptionally(TaskFailures::reportIfBug);
  }

  private void onVersions(Connection connection, short asked, ResponseMessage message) {
    ApiVersionsResponse response = (ApiVersionsResponse) message;
    PeerVersions versions = PeerVersions.of(response);
    if (response.errorCode() == ErrorCode.UNSUPPORTED_VERSION.code() && asked > 0) {
      short best = versions.best(ApiKey.API_VERSIONS, (short) (asked - 1));
      negotiate(connection, best < 0 ? 0 : best); // the version decreases, so this terminates
      return;
    }
    if (response.errorCode() == ErrorCode.UNSUPPORTED_ENDPOINT_TYPE.code()) {
      connection.close();
      result.completeExceptionally(
          new ConnectionException(
              Kind.NOT_FOR_CLIENTS,
              peer
                  + " is the port of a controller. Use the node's port for clients, by default 9092"));
      return;
    }
    if (expected != null
        && (response.errorCode() == ErrorCode.REBOOTSTRAP_REQUIRED.code()
            || !NodeRule.mayActAs(connection.provenNode(), expected.nodeId()))) {
      connection.close();
      skipAddress(
          "it is not node "
              + expected.nodeId()
              + " of cluster "
              + expected.clusterId()
              + ". If this lasts, check DNS and advertised.listeners",
          null);
      return;
    }
    if (!response.waitingFor().isEmpty()) {
      connection.close();
      var starting = new NodeStartingException(response.waitingFor());
      fail(String.valueOf(starting.getMessage()), starting);
      return;
    }
    if (response.errorCode() != ErrorCode.NONE.code()) {
      connection.close();
      fail("versions were not negotiated: " + ErrorCode.forCode(response.errorCode()), null);
      return;
    }
    connection.versions(versions);
    SaslLogin login = config.security().login();
    if (login != null) {
      login
          .logIn(connection, host, address, config.connectTimeout())
          .whenCompleteAsync(
              (done, failure) -> {
                if (failure == null) {
                  succeed(connection);
                } else {
                  failLogin(connection, Objects.requireNonNullElse(failure.getCause(), failure));
                }
              },
              connection.loop())
          .exceptionally(TaskFailures::reportIfBug);
    } else if (response.supportedFeatures().stream()
        .noneMatch(feature -> feature.name().equals(ClientLogin.REQUIRED_FEATURE))) {
      succeed(connection);
    } else {
      failLogin(
          connection,
          LoginFailure.refused(
              "the broker expects a login on this port. Set security.protocol to SASL_SSL (without TLS: SASL_PLAINTEXT), sasl.username and sasl.password"));
    }
  }

  private void failLogin(Connection connection, Throwable cause) {
    connection.close();
    boolean isFinal = cause instanceof LoginFailure failure && !failure.isTemporary();
    result.completeExceptionally(
        new ConnectionException(
            isFinal ? Kind.NOT_AUTHENTICATED : Kind.NOT_CONNECTED,
            "cannot log in at " + peer + ": " + cause.getMessage(),
            cause));
  }

  private void succeed(Connection connection) {
    if (!result.complete(connection)) {
      connection.close(); // the caller gave up
    }
  }

  private void fail(String why, @Nullable Throwable cause) {
    String refusal = cause == null ? null : tlsRefusal(cause);
    result.completeExceptionally(
        new ConnectionException(
            refusal == null ? Kind.NOT_CONNECTED : Kind.NOT_AUTHENTICATED,
            "cannot connect to " + peer + ": " + (refusal == null ? why : refusal),
            cause));
  }

  /** What to change if TLS, or the lack of it, caused the failure; otherwise null. */
  private static @Nullable String tlsRefusal(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof BadFrameException bad && bad.isTls()) {
        return "the broker expects TLS on this port. Set security.protocol to SSL or SASL_SSL";
      }
    }
    return TlsFailures.isRefusal(failure) ? TlsFailures.advice(failure) : null;
  }
}
