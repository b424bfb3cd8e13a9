package io.millrace.client.admin;

import io.millrace.client.PartitionTiers;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.protocol.message.DescribeTiersRequest;
import io.millrace.protocol.message.DescribeTiersResponse;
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
    var request = DescribeTiersRequest.builder().topic(topic).build();
    var calls = new PrivateCalls(cluster, timeoutNanos);
    return brokers.stream()
        .distinct()
        .collect(
            Collectors.toMap(
                broker -> broker,
                broker ->
                    calls
                        .sendTo(broker, request, DescribeTiersResponse.class)
                        .thenApply(TierLookup::read)));
  }

  private static List<PartitionTiers> read(DescribeTiersResponse answer) {
    return answer.partitions().stream()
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
