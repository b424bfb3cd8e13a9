package io.millrace.server.config;

import io.millrace.protocol.security.SecurityProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tells the operator which ports of a node are unprotected. Pure. */
public final class Exposure {
  private Exposure() {}

  /** One warning for all ports; empty if other machines can connect only with TLS. */
  public static Optional<String> warning(NodeConfig config) {
    ListenerConfig listeners = config.listeners();
    if (listeners.tls().transition().acceptsPlain()) {
      return Optional.of(
          "security.transition is set, so plain connections have full access. When all nodes and clients use TLS, remove it: millrace secure finish");
    }
    List<Endpoint> plain = new ArrayList<>();
    if (config.quorum().broker()) {
      listeners.client().stream()
          .filter(one -> !listeners.protocol(one.listener()).usesTls())
          .forEach(plain::add);
    }
    if (listeners.tls().nodes() == null) {
      config.quorum().controllerBind().ifPresent(plain::add);
    }
    plain.removeIf(one -> Endpoint.isLoopback(one.host()));
    if (plain.isEmpty()) {
      return Optional.empty();
    }
    boolean controller =
        config.sasl().controller() == null
            && config.quorum().controllerBind().filter(plain::contains).isPresent();
    boolean isPartlySecured =
        config.sasl().controller() != null
            || listeners.client().stream()
                .anyMatch(one -> listeners.protocol(one.listener()) != SecurityProtocol.PLAINTEXT);
    return Optional.of(
        "Other machines can connect in plain text to "
            + plain.stream().map(Endpoint::toString).collect(Collectors.joining(", "))
            + (controller ? ". Anyone who can reach the controller port controls the cluster" : "")
            + (isPartlySecured
                ? ". To encrypt them, change listener.security.protocol.map"
                : ". To protect this node: millrace secure"));
  }
}
