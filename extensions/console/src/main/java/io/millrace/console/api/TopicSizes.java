package io.millrace.console.api;

import io.millrace.client.Admin;
import io.millrace.client.TopicPartition;
import io.millrace.client.report.DiskReport;
import io.millrace.console.http.Caller;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** The bytes of topics on the brokers' disks. A size is null unless all its parts are known. */
record TopicSizes(Map<Integer, Map<TopicPartition, Long>> byBroker) {
  static TopicSizes read(Caller caller) {
    Admin admin = caller.lookups();
    return new TopicSizes(
        caller.permissions().allows(AclOperation.DESCRIBE, Resource.CLUSTER)
            ? DiskReport.read(
                    admin,
                    Calls.optional(admin.describeCluster())
                        .map(cluster -> cluster.brokers())
                        .orElse(List.of()))
                .join()
                .sizes()
            : Map.of());
  }

  /** The size of one copy. */
  @Nullable Long onLeaders(TopicImage topic) {
    return sum(topic, topic.partitions(), PartitionImage::leader);
  }

  @Nullable Long on(int broker, TopicImage topic) {
    var stored =
        topic.partitions().stream().filter(one -> one.replicas().contains(broker)).toList();
    return byBroker.containsKey(broker) ? sum(topic, stored, any -> broker) : null;
  }

  private @Nullable Long sum(
      TopicImage topic, List<PartitionImage> partitions, ToIntFunction<PartitionImage> broker) {
    long total = 0;
    for (PartitionImage one : partitions) {
      Long bytes =
          byBroker
              .getOrDefault(broker.applyAsInt(one), Map.of())
              .get(new TopicPartition(topic.name(), one.partition()));
      if (bytes == null) {
        return null;
      }
      total += bytes;
    }
    return total;
  }
}
