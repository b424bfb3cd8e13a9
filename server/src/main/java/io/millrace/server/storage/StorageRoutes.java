package io.millrace.server.storage;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.message.DescribeTiersRequest;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.replication.PartitionRegistry;
import io.millrace.server.handler.Route;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The APIs of tiered storage. */
public final class StorageRoutes {
  private StorageRoutes() {}

  /**
   * @param restore null if the node has no object store
   */
  public static List<Route<?>> of(PartitionRegistry replicas, @Nullable Restore restore) {
    return List.of(
        Route.of(
            ApiKey.DESCRIBE_TIERS, DescribeTiersRequest.class, new DescribeTiersHandler(replicas)),
        Route.of(
            ApiKey.RESTORE_CLUSTER,
            RestoreClusterRequest.class,
            new RestoreClusterHandler(restore)));
  }
}
