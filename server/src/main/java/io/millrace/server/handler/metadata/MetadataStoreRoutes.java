package io.millrace.server.handler.metadata;

import io.millrace.metadata.publish.MetadataClient;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.message.ReadMetadataChangesRequest;
import io.millrace.protocol.message.ReadMetadataRequest;
import io.millrace.server.handler.ControllerCalls;
import io.millrace.server.handler.Route;
import java.util.List;

/** The APIs of the metadata store. */
public final class MetadataStoreRoutes {
  static final int CONTROLLER_TIMEOUT_MS = 10_000;

  private MetadataStoreRoutes() {}

  public static List<Route<?>> of(MetadataClient metadata, ControllerCalls controller) {
    var changes = new ReadMetadataChangesHandler(controller, metadata::image);
    metadata.addListener((delta, image) -> changes.wakeWatches());
    return List.of(
        Route.of(
            ApiKey.READ_METADATA, ReadMetadataRequest.class, new ReadMetadataHandler(controller)),
        Route.of(ApiKey.READ_METADATA_CHANGES, ReadMetadataChangesRequest.class, changes));
  }
}
