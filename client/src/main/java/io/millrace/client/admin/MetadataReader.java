package io.millrace.client.admin;

import io.millrace.client.MetadataEntries;
import io.millrace.client.MetadataEntry;
import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the metadata store, which is a resource type of DescribeConfigs in Millrace. Any thread;
 * continues on the loop.
 */
final class MetadataReader {
  private static final byte METADATA = 100;

  private MetadataReader() {}

  /**
   * @param historyAfter asks for the changes after this revision; -1 for the current entries
   * @param from where to continue with the current entries; empty to start at the first
   */
  static CompletableFuture<MetadataEntries> read(
      ClusterClient cluster, String prefix, long historyAfter, String from, long timeoutNanos) {
    DescribeConfigsRequest request =
        DescribeConfigsRequest.builder()
            .resources(
                List.of(
                    DescribeConfigsResource.builder()
                        .resourceType(METADATA)
                        .resourceName(prefix)
                        .historyAfter(historyAfter)
                        .metadataFrom(from)
                        .build()))
            .build();
    return Attempts.run(
        cluster,
        "readMetadata",
        timeoutNanos,
        () ->
            cluster
                .askAny(request, cluster.config().requestTimeout().toNanos())
                .thenApply(answer -> entries((DescribeConfigsResponse) answer)));
  }

  private static MetadataEntries entries(DescribeConfigsResponse answer) {
    DescribeConfigsResult result = answer.results().get(0);
    Answers.require(result.errorCode(), result.errorMessage(), "readMetadata");
    return new MetadataEntries(
        result.metadataEntries().stream()
            .map(
                one ->
                    new MetadataEntry(
                        one.key(),
                        one.value(),
                        one.before(),
                        one.revision(),
                        one.timeMs(),
                        one.actor(),
                        one.operation(),
                        one.difference()))
            .toList(),
        result.metadataRevision(),
        result.metadataComplete(),
        result.metadataNext());
  }
}
