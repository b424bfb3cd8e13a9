package io.millrace.server;

import io.millrace.metadata.publish.MetadataClient;
import io.millrace.replication.BrokerSettings;
import io.millrace.server.measure.RebalanceReport;
import io.millrace.server.network.NettyServer;
import io.millrace.server.peer.BrokerDialer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Opens and closes the logs, replicas and handlers of a broker. */
final class BrokerService implements NodeService {

  private final NodeContext context;
  private final NodeSecurity security;
  private final ListenerService listeners;
  private final DataDirectories directories;
  private final MetadataClient metadata;
  private @Nullable BrokerRuntime runtime;
  private @Nullable BrokerSettings settings;

  BrokerService(
      NodeContext context,
      NodeSecurity security,
      ListenerService listeners,
      DataDirectories directories,
      MetadataClient metadata) {
    this.context = context;
    this.security = security;
    this.listeners = listeners;
    this.directories = directories;
    this.metadata = metadata;
  }

  @Override
  public void start() {
    context.step("opening logs");
    directories.noticeEmptied(context.random());
    settings = new BrokerSettings(context.nodeId(), metadata::image, context.config().settings());
    BrokerDialer.Security peers = security.ofBrokerConnections(listeners.bound());
    runtime =
        BrokerRuntime.open(
            context,
            listeners.server().loops(),
            listeners.server().budgets(),
            peers,
            directories,
            metadata,
            settings);
    runtime.publishMetrics(context.metrics());
    NettyServer server = listeners.server();
    metadata.addListener(SlowBrokerWatch.disconnectWhenDiskHangs(context.nodeId(), server));
    context.broker(
        new BrokerAccess(
            listeners.logins(),
            runtime.access(),
            server.quotas(),
            peers,
            server.loops().all(),
            runtime.newLags(server.budgets())));
    RebalanceReport.offer(context.reports(), runtime.groups());
  }

  BrokerRuntime runtime() {
    return Objects.requireNonNull(runtime);
  }

  BrokerSettings settings() {
    return Objects.requireNonNull(settings);
  }

  @Override
  public void drain() {
    if (runtime != null) {
      listeners.server().disconnect();
      NodeServices.await("end roles", runtime.endRoles());
    }
  }

  @Override
  public void stop() {
    if (runtime != null) {
      NodeServices.await("flush and close logs", runtime.closeLogs());
    }
  }

  @Override
  public void kill() {
    listeners.stop();
    NodeServices.await("end roles", runtime().endRoles());
    runtime().abandonLogs();
  }
}
