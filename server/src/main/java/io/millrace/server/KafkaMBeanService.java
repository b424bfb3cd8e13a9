package io.millrace.server;

import io.millrace.metadata.MetadataNode;
import io.millrace.protocol.network.NetworkLoops;
import io.millrace.server.jmx.KafkaMBeanServerBuilder;
import io.millrace.server.jmx.KafkaMBeans;
import io.millrace.server.jmx.NodeView;
import io.millrace.server.jmx.NodeView.BrokerState;
import io.millrace.server.jmx.ThreadLoad;
import org.jspecify.annotations.Nullable;

/**
 * Shows the node under the names of Kafka's MBeans. This service starts first and stops last,
 * because alerts are silent about a node without MBeans, and a start can wait for its quorum
 * forever.
 */
final class KafkaMBeanService implements NodeService {
  private final NodeContext context;
  private final KafkaMBeans beans = new KafkaMBeans(this::view);
  private volatile NodeView.@Nullable Broker broker;
  private volatile boolean isClosingLogs;

  KafkaMBeanService(NodeContext context) {
    this.context = context;
  }

  @Override
  public void start() {
    context.parts().add(KafkaMBeans.class, beans);
    KafkaMBeanServerBuilder.add(beans);
  }

  @Override
  public void stop() {
    KafkaMBeanServerBuilder.remove(beans);
  }

  /** A service that adds the MBeans of a broker. It must directly follow the broker's service. */
  NodeService ofBroker(BrokerRuntime runtime, NetworkLoops network) {
    var threads =
        new ThreadLoad(
            context.nodeId(), network, context.loops().startingWith("append-"), context::ageNanos);
    return new NodeService() {
      @Override
      public void start() {
        broker = new NodeView.Broker(runtime.registry(), runtime.settings(), threads);
      }

      @Override
      public void drain() {
        isClosingLogs = true;
        broker = null;
        threads.close();
      }

      @Override
      public void kill() {
        drain();
      }
    };
  }

  private NodeView view() {
    var roles = context.config().quorum();
    return new NodeView(
        context.nodeId(),
        context::ageNanos,
        context.metrics(),
        context.parts().find(MetadataNode.class).orElse(null),
        roles.controller(),
        roles.broker() ? brokerState() : null,
        broker);
  }

  private BrokerState brokerState() {
    if (isClosingLogs) {
      return BrokerState.SHUTTING_DOWN;
    }
    if (!context.started().isDone()) {
      return context.hasReachedQuorum() ? BrokerState.RECOVERY : BrokerState.STARTING;
    }
    return context.running().isPresent()
        ? BrokerState.RUNNING
        : BrokerState.PENDING_CONTROLLED_SHUTDOWN;
  }
}
