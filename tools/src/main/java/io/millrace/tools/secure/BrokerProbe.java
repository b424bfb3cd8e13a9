package io.millrace.tools.secure;

import io.millrace.protocol.message.DescribeQuorumRequest;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.network.Connection;
import io.millrace.protocol.network.ConnectionConfig;
import io.millrace.protocol.network.NetworkLoops;
import io.millrace.protocol.security.SecuritySettings;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/** Sends single requests to one address, without retries. Blocks. */
final class BrokerProbe implements AutoCloseable {
  private final ConnectionConfig config;
  private final NetworkLoops network;
  private final Duration timeout;

  BrokerProbe(SecuritySettings security, int timeoutMs) {
    this.timeout = Duration.ofMillis(timeoutMs);
    this.config =
        ConnectionConfig.withClientId("millrace-secure")
            .withConnectTimeout(timeout)
            .withSecurity(security);
    this.network = new NetworkLoops("secure", 1);
  }

  /**
   * @throws IOException with the client's reason if there is no answer
   */
  <R extends ResponseMessage> R ask(Address address, RequestMessage request, Class<R> type)
      throws IOException {
    try {
      Connection connection =
          Connection.connect(network, address.host(), address.port(), config).join();
      try {
        return connection.send(request, type, timeout).join();
      } finally {
        connection.close();
      }
    } catch (CompletionException e) {
      throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
    }
  }

  /** The live brokers that the one at an address advertises, by id. */
  Map<Integer, Address> brokers(Address address) throws IOException {
    Map<Integer, Address> brokers = new TreeMap<>();
    for (var broker :
        ask(address, MetadataRequest.builder().topics(List.of()).build(), MetadataResponse.class)
            .brokers()) {
      brokers.put(broker.nodeId(), new Address(broker.host(), broker.port()));
    }
    return brokers;
  }

  /** The controller ports; empty if this user may not see them. */
  List<Address> controllers(Address address) throws IOException {
    return ask(address, DescribeQuorumRequest.builder().build(), DescribeQuorumResponse.class)
        .nodes()
        .stream()
        .flatMap(node -> node.listeners().stream())
        .map(one -> new Address(one.host(), one.port()))
        .toList();
  }

  /** Empty without TLS, or if there is no connection. */
  Optional<X509Certificate> certificate(Address address) {
    try {
      Connection connection =
          Connection.connect(network, address.host(), address.port(), config).join();
      X509Certificate presented = connection.peerCertificate();
      connection.close();
      return Optional.ofNullable(presented);
    } catch (CompletionException unreachable) {
      return Optional.empty();
    }
  }

  /** Whether the address serves a client with these settings. */
  boolean isServed(Address address) {
    try {
      brokers(address);
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  @Override
  public void close() {
    network.close();
  }
}
