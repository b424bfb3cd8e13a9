package io.millrace.console.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.millrace.client.Admin;
import io.millrace.console.http.Request;
import io.millrace.console.http.Router;
import io.millrace.protocol.quota.QuotaEntity;
import io.millrace.protocol.quota.QuotaType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Quotas. */
final class QuotaRoutes {
  /** An empty name stands for the default. In a request, a null limit removes the quota. */
  record Quota(
      @Nullable String user,
      @Nullable String clientId,
      @Nullable String ip,
      @Nullable String type,
      @JsonProperty(required = true) @Nullable Double limit) {
    QuotaEntity entity() {
      return new QuotaEntity(user, clientId, ip);
    }
  }

  private QuotaRoutes() {}

  static void addTo(Router router) {
    router.get("/api/v1/quotas", QuotaRoutes::list);
    router.patch("/api/v1/quotas", QuotaRoutes::alter);
  }

  private static Page<Quota> list(Request request) {
    List<Quota> all = new ArrayList<>();
    for (var limits : request.caller().admin().listQuotas().join().entrySet()) {
      QuotaEntity entity = limits.getKey();
      limits
          .getValue()
          .forEach(
              (type, limit) ->
                  all.add(
                      new Quota(entity.user(), entity.clientId(), entity.ip(), type.key(), limit)));
    }
    Function<Quota, String> name = quota -> quota.entity().names() + " " + quota.type();
    return Page.search(request, all.stream().sorted(Comparator.comparing(name)), name);
  }

  private static CompletableFuture<Void> alter(Request request) {
    Quota quota = request.body(Quota.class);
    QuotaType type = QuotaType.of(quota.entity(), Inputs.required("type", quota.type()));
    Admin admin = request.caller().admin();
    return quota.limit() == null
        ? admin.removeQuotas(quota.entity(), List.of(type))
        : admin.setQuotas(quota.entity(), Map.of(type, quota.limit()));
  }
}
