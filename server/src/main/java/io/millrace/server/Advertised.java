package io.millrace.server;

import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.quorum.VoterAddress;
import io.millrace.server.config.ListenerConfig;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.QuorumConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/** Determines the addresses that clients, brokers and voters connect to. */
final class Advertised {

  private Advertised() {}

  /**
   * @param bound the client listeners with their actual ports
   */
  static List<Endpoint> endpoints(
      List<io.millrace.server.config.Endpoint> bound,
      ListenerConfig listeners,
      QuorumConfig quorum) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (io.millrace.server.config.Endpoint listener : bound) {
      io.millrace.server.config.Endpoint told = listeners.advertised().get(listener.listener());
      String protocol = listeners.protocol(listener.listener()).name();
      if (told != null) {
        int port = told.port() == 0 ? listener.port() : told.port();
        String host = told.host().isEmpty() ? nameOfThisMachine() : told.host();
        endpoints.add(new Endpoint(listener.listener(), host, port, protocol));
      } else {
        endpoints.add(
            new Endpoint(
                listener.listener(), host(listener.host(), quorum), listener.port(), protocol));
      }
    }
    return endpoints;
  }

  /** Where other voters connect to this controller. */
  static VoterAddress controller(NodeConfig config) {
    QuorumConfig quorum = config.quorum();
    for (QuorumConfig.Voter voter : quorum.voters()) {
      if (voter.nodeId() == quorum.nodeId()) {
        return new VoterAddress(voter.nodeId(), voter.host(), voter.port());
      }
    }
    io.millrace.server.config.Endpoint own =
        controllerEndpoint(config, quorum.controllerBind().orElseThrow());
    return new VoterAddress(quorum.nodeId(), host(own.host(), quorum), own.port());
  }

  /** The stored address of a voter. This node's own address may have been reconfigured since. */
  static VoterAddress current(VoterAddress remembered, NodeConfig config) {
    io.millrace.server.config.Endpoint bound = config.quorum().controllerBind().orElse(null);
    if (remembered.nodeId() != config.quorum().nodeId() || bound == null) {
      return remembered;
    }
    io.millrace.server.config.Endpoint own = controllerEndpoint(config, bound);
    return new VoterAddress(
        remembered.nodeId(),
        isEveryInterface(own.host()) ? remembered.host() : own.host(),
        own.port());
  }

  private static io.millrace.server.config.Endpoint controllerEndpoint(
      NodeConfig config, io.millrace.server.config.Endpoint bound) {
    io.millrace.server.config.Endpoint told =
        config.listeners().advertised().getOrDefault(bound.listener(), bound);
    return told.port() != 0
        ? told
        : new io.millrace.server.config.Endpoint(told.listener(), told.host(), bound.port());
  }

  private static String host(String bound, QuorumConfig quorum) {
    if (!isEveryInterface(bound)) {
      return bound;
    }
    // If all voters are on localhost, the cluster is on one machine. Looking up its name could take
    // seconds.
    if (quorum.voters().stream().allMatch(voter -> VoterAddress.isLoopback(voter.host()))) {
      return "localhost";
    }
    return nameOfThisMachine();
  }

  private static boolean isEveryInterface(String host) {
    return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
  }

  private static String nameOfThisMachine() {
    try {
      return InetAddress.getLocalHost().getCanonicalHostName();
    } catch (UnknownHostException e) {
      throw new NodeStartException(
          "this machine's name cannot be looked up ("
              + e.getMessage()
              + "): set advertised.listeners",
          e);
    }
  }
}
