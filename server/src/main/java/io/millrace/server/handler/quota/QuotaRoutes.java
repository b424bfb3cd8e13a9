package io.millrace.server.handler.quota;

import io.millrace.metadata.image.MetadataImage;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.DescribeClientQuotasRequest;
import io.millrace.server.handler.ControllerCalls;
import io.millrace.server.handler.Route;
import java.util.List;
import java.util.function.Supplier;

/** The routes of the quota APIs. */
public final class QuotaRoutes {
  private QuotaRoutes() {}

  public static List<Route<?>> of(Supplier<MetadataImage> image, ControllerCalls controller) {
    return List.of(
        Route.of(
            ApiKey.DESCRIBE_CLIENT_QUOTAS,
            DescribeClientQuotasRequest.class,
            new DescribeClientQuotasHandler(image)),
        Route.of(
            ApiKey.ALTER_CLIENT_QUOTAS,
            AlterClientQuotasRequest.class,
            new AlterClientQuotasHandler(controller)));
  }
}
