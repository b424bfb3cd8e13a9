package io.millrace.server;

import static java.util.Objects.requireNonNull;

import io.millrace.server.storage.ClusterStore;
import io.millrace.server.storage.Restore;
import io.millrace.server.storage.StorageMetrics;
import io.millrace.server.storage.StorageRoutes;
import io.millrace.server.storage.StorageUpkeep;
import org.jspecify.annotations.Nullable;

/** Sets up backups, restore and the object store's metrics after the broker has started. */
final class BackupService implements NodeService {
  private final NodeContext context;
  private final @Nullable ClusterStore store;
  private final BrokerRuntime broker;
  private @Nullable StorageUpkeep upkeep;

  BackupService(NodeContext context, @Nullable ClusterStore store, BrokerRuntime broker) {
    this.context = context;
    this.store = store;
    this.broker = broker;
  }

  @Override
  public void start() {
    Restore restore =
        store == null ? null : new Restore(store, context.config().topicConfigDefaults());
    broker.dispatcher().add(StorageRoutes.of(broker.registry(), restore));
    if (store != null) {
      StorageMetrics.publish(
          context.metrics(),
          store.objects(),
          requireNonNull(context.remoteStorage()).cache(),
          broker.registry());
      upkeep = new StorageUpkeep(context.nodeId(), store, context.clock());
      upkeep.start(context.config(), broker.groups(), context.metrics());
    }
  }

  @Override
  public void drain() {
    stop();
  }

  @Override
  public void stop() {
    if (upkeep != null) {
      upkeep.close();
    }
  }
}
