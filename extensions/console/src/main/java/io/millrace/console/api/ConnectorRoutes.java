package io.millrace.console.api;

import io.millrace.client.MillraceException;
import io.millrace.console.connect.Connector;
import io.millrace.console.connect.Connectors;
import io.millrace.console.http.HttpException;
import io.millrace.console.http.Request;
import io.millrace.console.http.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;

/** Read-only routes for connectors. Changes need a worker's login, which nodes do not have. */
final class ConnectorRoutes {
  record Config(Map<String, String> settings) {}

  private final Connectors connectors = new Connectors();

  private ConnectorRoutes() {}

  static void addTo(Router router) {
    ConnectorRoutes routes = new ConnectorRoutes();
    router.get("/api/v1/connectors", routes::list);
    router.get("/api/v1/connectors/{group}/{connector}", routes::describe);
    router.get("/api/v1/connectors/{group}/{connector}/config", routes::config);
  }

  private Page<Connector> list(Request request) {
    List<Connector> all = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (String group : connectors.groups(request.caller())) {
      if (!connectors.mayList(request.caller(), group)) {
        warnings.add(
            "The connectors of "
                + group
                + " are missing: you have no Read permission on its status topic.");
        continue;
      }
      try {
        all.addAll(connectors.of(request.caller(), group));
      } catch (HttpException | MillraceException | CompletionException e) {
        Throwable reason = Objects.requireNonNullElse(e.getCause(), e);
        warnings.add("The connectors of " + group + " are missing: " + reason.getMessage());
      }
    }
    return Page.search(request, all.stream(), Connector::name)
        .warnIf(!warnings.isEmpty(), String.join(" ", warnings));
  }

  private Connector describe(Request request) {
    return connectors.of(request.caller(), request.path("group")).stream()
        .filter(connector -> connector.name().equals(request.path("connector")))
        .findFirst()
        .orElseThrow(() -> notFound(request));
  }

  private Config config(Request request) {
    var settings =
        connectors.config(request.caller(), request.path("group"), request.path("connector"));
    if (settings == null) {
      throw notFound(request);
    }
    return new Config(settings);
  }

  private static HttpException notFound(Request request) {
    return new HttpException(
        404,
        "The workers of "
            + request.path("group")
            + " have no connector '"
            + request.path("connector")
            + "'.");
  }
}
