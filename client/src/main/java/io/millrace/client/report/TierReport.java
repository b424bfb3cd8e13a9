package io.millrace.client.report;

import io.millrace.client.Admin;
import io.millrace.client.PartitionTiers;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Collects the state of a topic's tiers from its leaders. */
public final class TierReport {
  private TierReport() {}

  /**
   * Returns the state of each partition. Empty if the topic is not tiered. Leaders that do not
   * answer in time are left out.
   */
  public static CompletableFuture<Map<Integer, PartitionTiers>> read(
      Admin admin, String topic, Collection<Integer> leaders) {
    return PartialAnswers.of(admin.describeTiers(topic, leaders))
        .thenApply(
            answers -> {
              Map<Integer, PartitionTiers> partitions = new TreeMap<>();
              answers
                  .values()
                  .forEach(led -> led.forEach(one -> partitions.put(one.partition(), one)));
              return partitions;
            });
  }
}
