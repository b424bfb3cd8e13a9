package io.millrace.server.handler.topic;

import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.MetadataImage;
import java.util.function.IntPredicate;

/** Counts the brokers that can have new replicas. */
final class ReplicationFactors {
  private ReplicationFactors() {}

  /** Includes brokers that are down for a while, so that a restart costs new topics no replica. */
  static int placeable(MetadataImage image) {
    return active(image) + count(image, image::takesReplicasLater);
  }

  static int active(MetadataImage image) {
    return count(image, image::takesReplicas);
  }

  private static int count(MetadataImage image, IntPredicate chosen) {
    int count = 0;
    for (BrokerImage broker : image.cluster().brokers().values()) {
      if (chosen.test(broker.id())) {
        count++;
      }
    }
    return count;
  }
}
