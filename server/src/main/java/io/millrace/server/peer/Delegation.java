package io.millrace.server.peer;

import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.acl.Principal;
import io.millrace.protocol.message.AlterConfigsRequest;
import io.millrace.protocol.message.AlterConfigsRequest.AlterConfigsResource;
import io.millrace.protocol.message.AlterConfigsRequest.AlterableConfig;
import io.millrace.protocol.message.AlterConfigsResponse;
import io.millrace.protocol.message.AlterConfigsResponse.AlterConfigsResourceResponse;
import io.millrace.protocol.network.Connection;
import io.millrace.server.identity.AuditLog;
import io.millrace.server.identity.Identity;
import io.millrace.server.network.Peer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a node hand one of its connections to a user whom it has authenticated. From then on the
 * connection has only that user's permissions and quotas. The request is AlterConfigs with a
 * resource type of our own, which a broker without this feature refuses (decision 290).
 */
public final class Delegation {
  private static final byte RESOURCE_TYPE = 101;
  private static final String ADDRESS = "address";
  private static final String REVISION = "user.revision";

  private Delegation() {}

  /**
   * Completes with whether the broker has agreed. If not, the connection still has the node's
   * rights.
   */
  public static CompletableFuture<Boolean> actFor(
      Connection connection, Identity user, Duration timeout) {
    var resource =
        new AlterConfigsResource(
            RESOURCE_TYPE,
            user.principal().toString(),
            List.of(
                new AlterableConfig(ADDRESS, HexFormat.of().formatHex(user.address().getAddress())),
                new AlterableConfig(REVISION, Long.toString(user.userRevision()))));
    return connection
        .send(
            new AlterConfigsRequest(List.of(resource), false), AlterConfigsResponse.class, timeout)
        .thenApply(answer -> answer.responses().get(0).errorCode() == ErrorCode.NONE.code());
  }

  static boolean matches(AlterConfigsRequest request) {
    return request.resources().size() == 1
        && request.resources().get(0).resourceType() == RESOURCE_TYPE;
  }

  static AlterConfigsResponse accept(Peer peer, AlterConfigsRequest request) {
    AlterConfigsResource resource = request.resources().get(0);
    Map<String, String> values = new HashMap<>();
    resource.configs().forEach(one -> values.put(one.name(), String.valueOf(one.value())));
    ErrorCode error = ErrorCode.NONE;
    try {
      InetAddress address =
          InetAddress.getByAddress(HexFormat.of().parseHex(values.getOrDefault(ADDRESS, "")));
      if (!peer.identity().isNode()) {
        // Later lines of the audit log name only the user.
        AuditLog.changed(peer.identity(), "AlterConfigs", "acts for " + resource.resourceName());
      }
      peer.actFor(
          Identity.anonymous(address)
              .asUser(
                  Principal.parse(resource.resourceName()),
                  Long.parseLong(values.getOrDefault(REVISION, ""))));
    } catch (UnknownHostException | IllegalArgumentException malformed) {
      error = ErrorCode.INVALID_REQUEST;
    }
    return new AlterConfigsResponse(
        0,
        List.of(
            new AlterConfigsResourceResponse(
                error.code(), null, RESOURCE_TYPE, resource.resourceName())));
  }
}
