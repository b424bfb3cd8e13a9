package io.millrace.connect.hosted;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.connect.ConnectDirectory;
import io.millrace.connect.ConnectFailure;
import io.millrace.connect.api.ConnectApi;
import io.millrace.connect.api.IcebergPreset;
import io.millrace.connect.api.Obstacle;
import io.millrace.connect.api.Review;
import io.millrace.connect.postgres.ReplicationSlot;
import io.millrace.connect.postgres.SourceConfig;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.rest.ConnectRestExtension;
import org.apache.kafka.connect.rest.ConnectRestExtensionContext;

/** Adds the login and the routes under /millrace to Connect's REST API. */
public final class RestExtension implements ConnectRestExtension {
  @Override
  public void register(ConnectRestExtensionContext context) {
    context.configurable().register(new Login());
    context.configurable().register(new PublicationGuard.OnResume());
    context.configurable().register(Routes.class);
  }

  @Override
  public void configure(Map<String, ?> configs) {}

  @Override
  public String version() {
    return ConnectDirectory.RUNTIME_VERSION;
  }

  @Override
  public void close() {}

  /** Admits other workers, whose certificate TLS has checked, and callers with the password. */
  @PreMatching
  public static final class Login implements ContainerRequestFilter {
    @Override
    public void filter(ContainerRequestContext request) {
      boolean isWorker =
          request.getProperty("jakarta.servlet.request.X509Certificate")
                  instanceof X509Certificate[] chain
              && chain.length > 0;
      boolean hasPassword =
          MessageDigest.isEqual(
              ConnectApi.authorization(Host.current().password()).getBytes(UTF_8),
              String.valueOf(request.getHeaderString("Authorization")).getBytes(UTF_8));
      if (!isWorker && !hasPassword && !request.getUriInfo().getPath().equals("health")) {
        // Send no WWW-Authenticate header, so that browsers do not cache the login and attach it to
        // cross-site requests.
        request.abortWith(
            Response.status(Response.Status.UNAUTHORIZED)
                .type(MediaType.APPLICATION_JSON)
                .entity(
                    Map.of(
                        "error_code",
                        401,
                        "message",
                        "log in as admin, with the password in the worker's file rest.password"))
                .build());
      }
    }
  }

  /** The routes that Millrace's commands need in addition to Connect's. */
  @Path("/millrace")
  @Produces(MediaType.APPLICATION_JSON)
  public static final class Routes {
    @GET
    @Path("/worker")
    public Map<String, Object> worker() {
      Host host = Host.current();
      return Map.of(
          "pluginStamp", host.pluginStamp(), "loginKeys", host.settings().login().keySet());
    }

    @POST
    @Path("/encrypt")
    public Map<String, String> encrypt(Map<String, String> body) throws GeneralSecurityException {
      return Map.of(
          "text",
          ConnectApi.ENCRYPTED
              + Host.current().peers().encrypt(body.getOrDefault("text", ""))
              + "}");
    }

    @POST
    @Path("/jdbc-problems")
    public List<String> jdbcProblems(Map<String, String> config) {
      return JdbcProbe.of(config).problem().map(Host.current().secrets()::hide).stream().toList();
    }

    @POST
    @Path("/tables")
    public Map<String, List<String>> tables(Map<String, String> config) {
      return JdbcProbe.of(config).tables().map(tables -> Map.of("tables", tables)).orElse(Map.of());
    }

    @POST
    @Path("/unresolved")
    public List<String> unresolved(Map<String, String> config) {
      return References.unresolved(config);
    }

    /** Reviews the first config. The others are those of the existing connectors. */
    @POST
    @Path("/review")
    public Review review(List<Map<String, String>> configs) {
      try (Topics topics = new Topics()) {
        return new Reviewer(configs.get(0), configs.subList(1, configs.size()), topics).run();
      }
    }

    @POST
    @Path("/has-records")
    public boolean hasRecords(Map<String, String> sink) {
      try (Topics topics = new Topics()) {
        return Topics.of(sink).stream()
            .filter(topics.names()::contains)
            .anyMatch(topic -> topics.start(topic).firstValue() != null);
      }
    }

    /**
     * Creates the control topic of Iceberg's sink, and gives the sink's coordinator an offset
     * there. Without an offset, a coordinator starts at the topic's end, so a crash during the
     * first commit would lose the files that were already announced.
     */
    @POST
    @Path("/control-topic")
    public Map<String, String> prepareControlTopic(Map<String, String> sink) {
      String topic = sink.getOrDefault(IcebergPreset.CONTROL_TOPIC, "");
      try (Topics topics = new Topics()) {
        // All events of a task have the same key, so compaction would drop announcements.
        topics.create(topic, Map.of("cleanup.policy", "delete"));
        topics.startAtEnd(Topics.group(sink) + "-coord", topic);
      }
      return Map.of("topic", topic);
    }

    @POST
    @Path("/obstacles")
    public List<Obstacle> obstacles(Map<String, String> source) {
      try (Connection connection = JdbcProbe.of(source).connect()) {
        return ReplicationSlot.obstacle(
                connection, new SourceConfig(Host.current().resolve(source)))
            .stream()
            .toList();
      } catch (SQLException e) {
        return List.of(
            new Obstacle(
                Obstacle.Kind.IF_LASTING,
                Host.current()
                    .secrets()
                    .hide("the database does not answer: " + ConnectFailure.causeOf(e))));
      }
    }

    @POST
    @Path("/hide")
    public Map<String, String> hide(Map<String, String> body) {
      return Map.of("text", Host.current().secrets().hide(body.getOrDefault("text", "")));
    }
  }
}
