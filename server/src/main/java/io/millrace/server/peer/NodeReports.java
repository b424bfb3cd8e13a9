package io.millrace.server.peer;

import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.millrace.protocol.network.ConnectionConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Small reports that only one broker has in memory, for other nodes. They travel in
 * DescribeConfigs, with a resource type of our own. Any thread.
 */
public final class NodeReports {
  private static final byte RESOURCE_TYPE = 102;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Makes one kind of report. Called on a network thread; must not block. */
  public interface Source {
    CompletableFuture<Map<String, String>> report(String subject);
  }

  private final Map<String, Source> sources = new ConcurrentHashMap<>();

  public void offer(String kind, Source source) {
    sources.put(kind, source);
  }

  /** Empty if the broker has no such report or does not answer. Never fails. */
  public static CompletableFuture<Map<String, String>> ask(
      BrokerDialer brokers, int broker, String kind, String subject) {
    var resource =
        DescribeConfigsResource.builder()
            .resourceType(RESOURCE_TYPE)
            .resourceName(subject)
            .configurationKeys(List.of(kind))
            .build();
    return brokers
        .call(
            broker,
            ConnectionConfig.withClientId("node-reports").withConnectTimeout(TIMEOUT),
            DescribeConfigsRequest.builder().resources(List.of(resource)).build(),
            TIMEOUT)
        .thenApply(
            answer ->
                ((DescribeConfigsResponse) answer)
                    .results().get(0).configs().stream()
                        .collect(
                            Collectors.toMap(
                                DescribeConfigsResourceResult::name,
                                one -> String.valueOf(one.value()))))
        .exceptionally(failure -> Map.of());
  }

  static boolean matches(DescribeConfigsRequest request) {
    return request.resources().size() == 1
        && request.resources().get(0).resourceType() == RESOURCE_TYPE;
  }

  CompletableFuture<DescribeConfigsResponse> answer(DescribeConfigsRequest request) {
    DescribeConfigsResource asked = request.resources().get(0);
    List<String> kinds = asked.configurationKeys();
    Source source = kinds == null || kinds.isEmpty() ? null : sources.get(kinds.get(0));
    CompletableFuture<Map<String, String>> report =
        source == null
            ? CompletableFuture.completedFuture(Map.of())
            : source.report(asked.resourceName());
    return report.exceptionally(failure -> Map.of()).thenApply(values -> response(asked, values));
  }

  private static DescribeConfigsResponse response(
      DescribeConfigsResource asked, Map<String, String> values) {
    List<DescribeConfigsResourceResult> entries = new ArrayList<>();
    values.forEach(
        (name, value) ->
            entries.add(DescribeConfigsResourceResult.builder().name(name).value(value).build()));
    var result =
        DescribeConfigsResult.builder()
            .resourceType(RESOURCE_TYPE)
            .resourceName(asked.resourceName())
            .configs(entries)
            .build();
    return DescribeConfigsResponse.builder().results(List.of(result)).build();
  }
}
