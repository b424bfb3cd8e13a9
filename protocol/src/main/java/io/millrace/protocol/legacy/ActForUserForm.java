package io.millrace.protocol.legacy;

import io.millrace.protocol.message.ActForUserRequest;
import io.millrace.protocol.message.ActForUserResponse;
import io.millrace.protocol.message.AlterConfigsRequest;
import io.millrace.protocol.message.AlterConfigsRequest.AlterConfigsResource;
import io.millrace.protocol.message.AlterConfigsRequest.AlterableConfig;
import io.millrace.protocol.message.AlterConfigsResponse;
import io.millrace.protocol.message.AlterConfigsResponse.AlterConfigsResourceResponse;
import io.millrace.protocol.message.PrivateRequest;
import io.millrace.protocol.message.PrivateResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** ActForUser as AlterConfigs of a resource type of our own. */
final class ActForUserForm implements LegacyForm {
  private static final byte RESOURCE_TYPE = 101;
  private static final String ADDRESS = "address";
  private static final String REVISION = "user.revision";

  @Override
  public RequestMessage wrap(PrivateRequest request) {
    var asked = (ActForUserRequest) request;
    byte[] address = new byte[asked.address().remaining()];
    asked.address().duplicate().get(address);
    var values =
        List.of(
            new AlterableConfig(ADDRESS, HexFormat.of().formatHex(address)),
            new AlterableConfig(REVISION, Long.toString(asked.userRevision())));
    return new AlterConfigsRequest(
        List.of(new AlterConfigsResource(RESOURCE_TYPE, asked.principal(), values)), false);
  }

  @Override
  public ResponseMessage wrap(PrivateRequest request, PrivateResponse response) {
    String principal = ((ActForUserRequest) request).principal();
    var result =
        new AlterConfigsResourceResponse(
            response.errorCode(), response.errorMessage(), RESOURCE_TYPE, principal);
    return new AlterConfigsResponse(0, List.of(result));
  }

  @Override
  public @Nullable PrivateRequest unwrap(RequestMessage carrier) {
    if (!(carrier instanceof AlterConfigsRequest old)
        || old.resources().size() != 1
        || old.resources().get(0).resourceType() != RESOURCE_TYPE) {
      return null;
    }
    AlterConfigsResource resource = old.resources().get(0);
    Map<String, String> values = new HashMap<>();
    resource.configs().forEach(one -> values.put(one.name(), String.valueOf(one.value())));
    try {
      return new ActForUserRequest(
          resource.resourceName(),
          ByteBuffer.wrap(HexFormat.of().parseHex(values.getOrDefault(ADDRESS, ""))),
          Long.parseLong(values.getOrDefault(REVISION, "")));
    } catch (IllegalArgumentException malformed) {
      return null; // AlterConfigs refuses the resource type
    }
  }

  @Override
  public PrivateResponse unwrap(PrivateRequest request, ResponseMessage carrier) {
    var old = ((AlterConfigsResponse) carrier).responses().get(0);
    return new ActForUserResponse(0, old.errorCode(), old.errorMessage());
  }
}
