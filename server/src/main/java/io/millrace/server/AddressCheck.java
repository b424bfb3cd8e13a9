package io.millrace.server;

import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.quorum.VoterAddress;
import io.millrace.metadata.request.RegisterBroker;
import java.util.ArrayList;
import java.util.List;

/**
 * Refuses a new broker that lacks a listener, a public address or a rack that all others have. It
 * would get partitions at once, and their clients could not reach it (decision 174). Pure.
 */
final class AddressCheck {

  private AddressCheck() {}

  /**
   * Does nothing for a registered broker with a new disk: the cluster already depends on it.
   *
   * @throws NodeStartException naming the setting to change
   */
  static void run(RegisterBroker joining, ClusterImage cluster) {
    List<BrokerImage> others = new ArrayList<>();
    cluster.brokers().values().forEach(others::add);
    if (others.isEmpty() || cluster.broker(joining.brokerId()) != null) {
      return;
    }
    for (Endpoint endpoint : others.get(0).endpoints()) {
      String name = endpoint.listener();
      if (others.stream().allMatch(other -> other.endpoint(name) != null)
          && joining.endpoints().stream().noneMatch(own -> own.listener().equals(name))) {
        throw new NodeStartException(
            "all other brokers have the listener "
                + name
                + ", and its clients could not reach the partitions of this one. Add it to"
                + " listeners, or first remove it from one of the others.");
      }
    }
    if (isLocal(joining.endpoints())
        && others.stream().noneMatch(other -> isLocal(other.endpoints()))) {
      throw new NodeStartException(
          "this node's only address is localhost, so other machines could not reach it. Set"
              + " listeners or advertised.listeners to an address of this machine.");
    }
    if (joining.rack() == null && others.stream().allMatch(other -> other.rack() != null)) {
      throw new NodeStartException(
          "all other brokers have a rack, and this one would count as a rack of its own. Set"
              + " broker.rack.");
    }
  }

  private static boolean isLocal(List<Endpoint> endpoints) {
    return endpoints.stream().allMatch(endpoint -> VoterAddress.isLoopback(endpoint.host()));
  }
}
