package io.millrace.server.handler.topic;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.metadata.request.Result;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.TopicNames;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsSynonym;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import io.millrace.server.network.RequestLimits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Describes the configs of topics, groups, client metrics and this node, with the source of each
 * value.
 */
final class DescribeConfigsHandler implements RequestHandler<DescribeConfigsRequest> {

  private final int nodeId;
  private final MetadataClient metadata;
  private final ConfigDescriber configs;
  private final BrokerLoggers loggers;

  DescribeConfigsHandler(
      int nodeId, MetadataClient metadata, ConfigDescriber configs, BrokerLoggers loggers) {
    this.nodeId = nodeId;
    this.metadata = metadata;
    this.configs = configs;
    this.loggers = loggers;
  }

  @Override
  public CompletableFuture<Reply> handle(RequestContext context, DescribeConfigsRequest request) {
    List<DescribeConfigsResource> resources = request.resources();
    List<DescribeConfigsResult> results = new ArrayList<>();
    Set<String> topics = new HashSet<>();
    long configs = 0;
    for (DescribeConfigsResource resource : resources) {
      DescribeConfigsResult result = describe(resource, request);
      // Only existing topics have configs, so the first description of each does not count.
      boolean isFree =
          resource.resourceType() == ConfigResource.Type.TOPIC.code()
              && topics.add(resource.resourceName());
      configs += isFree ? 0 : result.configs().size();
      RequestLimits.checkAnswer(configs, "configs");
      results.add(result);
    }
    return CompletableFuture.completedFuture(
        Reply.of(DescribeConfigsResponse.builder().results(results).build()));
  }

  private DescribeConfigsResult describe(
      DescribeConfigsResource resource, DescribeConfigsRequest request) {
    MetadataImage image = metadata.image();
    if (resource.resourceType() == ConfigResource.Type.TOPIC.code()) {
      String problem = TopicNames.problem(resource.resourceName());
      if (problem != null) {
        return failed(resource, ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
      }
      if (image.topics().topic(resource.resourceName()) == null) {
        return failed(
            resource,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            "topic " + resource.resourceName() + " does not exist");
      }
      return described(resource, request, configs.topic(image, resource.resourceName()));
    }
    if (resource.resourceType() == ConfigResource.Type.BROKER.code()) {
      if (resource.resourceName().isEmpty()) {
        return described(resource, request, configs.brokerDefaults(image));
      }
      if (!resource.resourceName().equals(Integer.toString(nodeId))) {
        return failed(
            resource,
            ErrorCode.INVALID_REQUEST,
            "asked node " + nodeId + " for the configs of broker " + resource.resourceName());
      }
      return described(resource, request, configs.broker(image));
    }
    if (resource.resourceType() == ConfigResource.Type.GROUP.code()) {
      return described(resource, request, configs.group(image, resource.resourceName()));
    }
    if (resource.resourceType() == ConfigResource.Type.CLIENT_METRICS.code()) {
      return resource.resourceName().isEmpty()
          ? failed(resource, ErrorCode.INVALID_REQUEST, "the name of the subscription is empty")
          : described(resource, request, configs.clientMetrics(image, resource.resourceName()));
    }
    if (resource.resourceType() == BrokerLoggers.TYPE) {
      Result elsewhere = loggers.problem(resource.resourceName());
      return elsewhere == null
          ? described(resource, loggers.describe())
          : failed(resource, elsewhere.error(), String.valueOf(elsewhere.message()));
    }
    return failed(
        resource, ErrorCode.INVALID_REQUEST, ConfigChanges.unknownType(resource.resourceType()));
  }

  private static DescribeConfigsResult described(
      DescribeConfigsResource resource,
      DescribeConfigsRequest request,
      List<ConfigDescriber.Entry> entries) {
    return described(resource, entries.stream().map(entry -> result(entry, request)).toList());
  }

  private static DescribeConfigsResult described(
      DescribeConfigsResource resource, List<DescribeConfigsResourceResult> all) {
    List<String> keys = resource.configurationKeys();
    // An empty list means all, as in Kafka.
    List<DescribeConfigsResourceResult> results =
        keys == null || keys.isEmpty()
            ? all
            : all.stream().filter(config -> keys.contains(config.name())).toList();
    return DescribeConfigsResult.builder()
        .resourceType(resource.resourceType())
        .resourceName(resource.resourceName())
        .configs(results)
        .build();
  }

  private static DescribeConfigsResourceResult result(
      ConfigDescriber.Entry entry, DescribeConfigsRequest request) {
    boolean secret = entry.key().isSecret();
    List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
    if (request.includeSynonyms()) {
      for (ConfigDescriber.Synonym synonym : entry.synonyms()) {
        synonyms.add(
            new DescribeConfigsSynonym(
                synonym.name(), secret ? null : synonym.value(), synonym.source().code()));
      }
    }
    return DescribeConfigsResourceResult.builder()
        .name(entry.name())
        .value(secret ? null : entry.value())
        .isSensitive(secret)
        .readOnly(entry.readOnly())
        .configSource(entry.source().code())
        .synonyms(synonyms)
        .configType(entry.key().type().wireCode())
        .documentation(request.includeDocumentation() ? entry.key().sentence() : null)
        .build();
  }

  private static DescribeConfigsResult failed(
      DescribeConfigsResource resource, ErrorCode error, String message) {
    return DescribeConfigsResult.builder()
        .errorCode(error.code())
        .errorMessage(message)
        .resourceType(resource.resourceType())
        .resourceName(resource.resourceName())
        .build();
  }
}
