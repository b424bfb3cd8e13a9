package io.millrace.client.admin;

import io.millrace.client.PartitionTiers;
import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.client.network.LinkUse;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Asks brokers about the tiered partitions that they lead. Any thread; continues on the loop. */
final class TierLookup {
  private TierLookup() {}

  static Map<Integer, CompletableFuture<List<PartitionTiers>>> describe(
      ClusterClient cluster, String topic, Collection<Integer> brokers, long timeoutNanos) {
    var request = DescribeLogDirsRequest.builder().topics(List.of()).tieredTopic(topic).build();
    long requestNanos = cluster.config().requestTimeout().toNanos();
    return brokers.stream()
        .distinct()
        .collect(
            Collectors.toMap(
                broker -> broker,
                broker ->
                    Attempts.run(
                        cluster,
                        "describeTiers",
                        timeoutNanos,
                        () ->
                            cluster
                                .send(broker, LinkUse.REQUESTS, request, requestNanos)
                                .thenApply(answer -> read((DescribeLogDirsResponse) answer)))));
  }

  private static List<PartitionTiers> read(DescribeLogDirsResponse answer) {
    Answers.require(answer.errorCode(), null, "describeTiers");
    return answer.tiered().stream()
        .map(
            one ->
                new PartitionTiers(
                    one.partition(),
                    one.localStartOffset(),
                    one.uploadedEndOffset(),
                    one.localBytes(),
                    one.remoteBytes(),
                    one.lagBytes(),
                    one.lagMs(),
                    one.errors(),
                    one.lastError()))
        .toList();
  }
}
