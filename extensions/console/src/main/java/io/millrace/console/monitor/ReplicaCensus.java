package io.millrace.console.monitor;

import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.replication.TopicSettings;
import java.util.Map;

/**
 * The state of all partitions in one image, and this node's part in them.
 *
 * @param belowMinIsr partitions with a leader that refuse writes with acks=all
 * @param behindHere replicas of this node that have a leader to catch up with and are not in sync
 * @param neededHere partitions that refuse such writes without this node
 */
record ReplicaCensus(
    int partitions,
    int leaderless,
    int underReplicated,
    int belowMinIsr,
    int behindHere,
    int neededHere,
    int brokers,
    int brokersDown) {
  static ReplicaCensus of(MetadataImage image, int node, Map<String, String> topicDefaults) {
    TopicSettings settings = new TopicSettings(node, () -> image, topicDefaults);
    int partitions = 0;
    int leaderless = 0;
    int underReplicated = 0;
    int belowMinIsr = 0;
    int behind = 0;
    int needed = 0;
    for (TopicImage topic : image.topics().byName()) {
      for (PartitionImage partition : topic.partitions()) {
        partitions++;
        if (!partition.hasLeader()) {
          leaderless++;
          continue;
        }
        int factor = partition.replicationFactor();
        int minIsr = Math.min(factor, settings.minInSyncReplicas(topic.name(), factor));
        int inSync = partition.isr().size();
        underReplicated += inSync < factor ? 1 : 0;
        belowMinIsr += inSync < minIsr ? 1 : 0;
        if (partition.isr().contains(node)) {
          needed += inSync <= minIsr ? 1 : 0;
        } else if (partition.replicas().contains(node)
            && !partition.isBeingAdded(node)
            && image.cluster().serves(node, topic.id(), partition.partition())) {
          behind++;
        }
      }
    }
    int brokers = 0;
    int down = 0;
    for (BrokerImage broker : image.cluster().brokers().values()) {
      brokers++;
      down += broker.fenced() ? 1 : 0;
    }
    return new ReplicaCensus(
        partitions, leaderless, underReplicated, belowMinIsr, behind, needed, brokers, down);
  }
}
