package io.millrace.server.handler.cluster;

import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.Membership;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.Slowness;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.message.DescribeClusterRequest;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.millrace.server.handler.AuthorizedOperations;
import io.millrace.server.handler.ClusterView;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Lists the brokers of the cluster; fenced ones only if requested. */
final class DescribeClusterHandler implements RequestHandler<DescribeClusterRequest> {
  private static final byte BROKERS = 1;
  private static final byte CONTROLLERS = 2;

  private final int nodeId;
  private final MetadataClient metadata;

  DescribeClusterHandler(int nodeId, MetadataClient metadata) {
    this.nodeId = nodeId;
    this.metadata = metadata;
  }

  @Override
  public CompletableFuture<Reply> handle(RequestContext context, DescribeClusterRequest request) {
    return CompletableFuture.completedFuture(Reply.of(answer(context, request)));
  }

  private DescribeClusterResponse answer(RequestContext context, DescribeClusterRequest request) {
    if (request.endpointType() != BROKERS) {
      ErrorCode error =
          request.endpointType() == CONTROLLERS
              ? ErrorCode.MISMATCHED_ENDPOINT_TYPE
              : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE;
      return DescribeClusterResponse.builder()
          .errorCode(error.code())
          .errorMessage(
              "this listener only describes brokers (endpoint type 1), not endpoint type "
                  + request.endpointType())
          .build();
    }
    MetadataImage image = metadata.image();
    boolean showsReplicas =
        request.includeFencedBrokers()
            && context.permissions().allows(AclOperation.DESCRIBE, Resource.CLUSTER);
    List<DescribeClusterBroker> brokers = new ArrayList<>();
    for (BrokerImage broker : image.cluster().brokers().values()) {
      Endpoint endpoint = broker.endpoint(context.listener());
      if (endpoint != null && (!broker.fenced() || request.includeFencedBrokers())) {
        brokers.add(
            DescribeClusterBroker.builder()
                .brokerId(broker.id())
                .host(endpoint.host())
                .port(endpoint.port())
                .rack(broker.rack())
                .isFenced(request.includeFencedBrokers() && isFenced(broker))
                .condition(condition(image, broker))
                .slowReason(showsReplicas ? slowReason(image, broker) : "")
                .replicaCount(showsReplicas ? image.topics().replicas().countOn(broker.id()) : -1)
                .build());
      }
    }
    return DescribeClusterResponse.builder()
        .endpointType(BROKERS)
        .clusterId(Objects.requireNonNullElse(image.cluster().clusterId(), ""))
        .controllerId(
            new ClusterView(image, context.listener()).controllerId(metadata.controllerId()))
        .brokers(brokers)
        .clusterAuthorizedOperations(
            request.includeClusterAuthorizedOperations()
                ? AuthorizedOperations.of(context, Resource.CLUSTER)
                : AuthorizedOperations.NOT_ASKED)
        .build();
  }

  /** A broker that is cut off keeps its last image, which must not look like a healthy cluster. */
  private boolean isFenced(BrokerImage broker) {
    return broker.fenced() || (broker.id() == nodeId && !metadata.leaseValid());
  }

  private static String slowReason(MetadataImage image, BrokerImage broker) {
    Slowness slowness = image.slowness(broker.id());
    return slowness == null || broker.fenced() ? "" : slowness.reason();
  }

  private static String condition(MetadataImage image, BrokerImage broker) {
    if (broker.membership() == Membership.LOST) {
      return "lost";
    }
    if (image.isDrained(broker.id())) {
      return "draining";
    }
    if (image.isCordoned(broker.id())) {
      return "cordoned";
    }
    return broker.membership() == Membership.JOINING ? "joining" : "";
  }
}
