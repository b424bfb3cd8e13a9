package io.millrace.server.handler.cluster;

import io.millrace.metadata.image.Feature;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.ApiVersionsResponse.ApiVersion;
import io.millrace.protocol.message.ApiVersionsResponse.FinalizedFeatureKey;
import io.millrace.protocol.message.ApiVersionsResponse.SupportedFeatureKey;
import io.millrace.protocol.sasl.ClientLogin;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.handler.Route;
import io.millrace.server.network.ClientSoftware;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Returns the supported versions of each API, and the levels of the cluster's features. If the
 * version of the request itself is too new, answers in version 0 (KIP-511). Since version 5, a
 * client also sends the ids of the expected cluster and node.
 */
final class ApiVersionsHandler implements RequestHandler<ApiVersionsRequest> {
  private static final Pattern SOFTWARE =
      Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");
  private static final int ANY_NODE = -1;
  private static final short FIRST_WITH_LEVEL_ZERO = 4;

  private final int nodeId;
  private final Supplier<MetadataImage> image;
  private final Supplier<List<Route<?>>> routes;

  ApiVersionsHandler(int nodeId, Supplier<MetadataImage> image, Supplier<List<Route<?>>> routes) {
    this.nodeId = nodeId;
    this.image = image;
    this.routes = routes;
  }

  @Override
  public CompletableFuture<Reply> handle(RequestContext context, ApiVersionsRequest request) {
    return CompletableFuture.completedFuture(Reply.of(answer(context, request)));
  }

  ApiVersionsResponse answer(RequestContext context, ApiVersionsRequest request) {
    if (context.versionUnsupported()) {
      // The client needs the range of this API to retry. The others save it a second request.
      return answer(ErrorCode.UNSUPPORTED_VERSION, versions(context));
    }
    if (context.version() >= 3
        && !(SOFTWARE.matcher(request.clientSoftwareName()).matches()
            && SOFTWARE.matcher(request.clientSoftwareVersion()).matches())) {
      return answer(ErrorCode.INVALID_REQUEST, List.of());
    }
    context.peer().callsItself(request.clientSoftwareName(), request.clientSoftwareVersion());
    if (context.version() >= 5 && meansAnother(request)) {
      return answer(ErrorCode.REBOOTSTRAP_REQUIRED, List.of());
    }
    return withFeatures(context, answer(ErrorCode.NONE, versions(context)));
  }

  private ApiVersionsResponse withFeatures(RequestContext context, ApiVersionsResponse answer) {
    short version = context.version();
    MetadataImage now = image.get();
    List<SupportedFeatureKey> supported = new ArrayList<>();
    List<FinalizedFeatureKey> finalized = new ArrayList<>();
    for (Feature feature : Feature.values()) {
      short level = (short) feature.level(now);
      // Older clients cannot read a lowest level of 0.
      if (feature.lowest() > 0 || version >= FIRST_WITH_LEVEL_ZERO) {
        supported.add(
            new SupportedFeatureKey(
                feature.key(), (short) feature.lowest(), (short) feature.highest()));
      }
      if (level > 0) {
        finalized.add(new FinalizedFeatureKey(feature.key(), level, level));
      }
    }
    if (context.peer().sasl() != null && context.peer().software() == ClientSoftware.MILLRACE) {
      supported.add(new SupportedFeatureKey(ClientLogin.REQUIRED_FEATURE, (short) 1, (short) 1));
    }
    return ApiVersionsResponse.builder()
        .errorCode(answer.errorCode())
        .apiKeys(answer.apiKeys())
        .supportedFeatures(supported)
        .finalizedFeaturesEpoch(now.revision())
        .finalizedFeatures(finalized)
        .build();
  }

  private boolean meansAnother(ApiVersionsRequest request) {
    String wanted = request.clusterId();
    String own = image.get().cluster().clusterId();
    if (wanted != null && !wanted.isEmpty() && own != null && !wanted.equals(own)) {
      return true;
    }
    return request.nodeId() != ANY_NODE && request.nodeId() != nodeId;
  }

  private List<ApiVersion> versions(RequestContext context) {
    List<ApiVersion> versions = new ArrayList<>();
    for (Route<?> route : routes.get()) {
      if (!route.key().isPrivate() || context.peer().software().knowsPrivateApis()) {
        versions.add(new ApiVersion(route.key().id(), route.advertisedLowest(), route.highest()));
      }
    }
    return versions;
  }

  private static ApiVersionsResponse answer(ErrorCode error, List<ApiVersion> versions) {
    return ApiVersionsResponse.builder().errorCode(error.code()).apiKeys(versions).build();
  }
}
