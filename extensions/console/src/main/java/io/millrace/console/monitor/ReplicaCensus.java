package io.millrace.console.monitor;

import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.replication.TopicSettings;
import java.util.Map;

/**
 * This node's part in the partitions of one image.
 *
 * @param behindHere replicas of this node that have a leader to catch up with and are not in sync
 * @param neededHere partitions that refuse writes with acks=all without this node
 * @param awaitedHere the partitions of {@code neededHere} in which another replica may still catch
 *     up
 */
record ReplicaCensus(long revision, int behindHere, int neededHere, int awaitedHere) {

  static ReplicaCensus of(MetadataImage image, int node, Map<String, String> topicDefaults) {
    TopicSettings settings = new TopicSettings(node, () -> image, topicDefaults);
    int behind = 0;
    int needed = 0;
    int awaited = 0;
    for (TopicImage topic : image.topics().byName()) {
      for (PartitionImage partition : topic.partitions()) {
        if (!partition.hasLeader()) {
          continue;
        }
        if (partition.isr().contains(node)) {
          int factor = partition.replicationFactor();
          int minIsr = Math.min(factor, settings.minInSyncReplicas(topic.name(), factor));
          if (partition.isr().size() <= minIsr) {
            needed++;
            awaited += partition.isr().size() < partition.replicas().size() ? 1 : 0;
          }
        } else if (partition.replicas().contains(node)
            && !partition.isBeingAdded(node)
            && image.cluster().serves(node, topic.id(), partition.partition())) {
          behind++;
        }
      }
    }
    return new ReplicaCensus(image.revision(), behind, needed, awaited);
  }
}
