package io.millrace.metadata.placement;

import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.record.MetadataChange;
import io.millrace.metadata.record.MetadataRecord.PartitionRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** Collects changes of all partitions of an image. */
public final class Partitions {

  private Partitions() {}

  /** Computes the next state of a partition; the same object if nothing changes. */
  public interface Step {
    PartitionImage next(TopicImage topic, PartitionImage state);
  }

  /** Applies a step to every partition, in order of topic ids, up to a number of changes. */
  public static List<MetadataChange> change(MetadataImage image, int limit, Step step) {
    List<MetadataChange> changes = new ArrayList<>();
    for (TopicImage topic : image.topics().byId().values()) {
      for (PartitionImage state : topic.partitions()) {
        PartitionImage next = step.next(topic, state);
        if (!next.equals(state)) {
          // A replica that is out of service may be rebuilt, and lose records for a while.
          next = next.withoutEligible(serving(image, topic, state, id -> true).negate());
          changes.add(MetadataChange.put(new PartitionRecord(topic.id(), next)));
          if (changes.size() >= limit) {
            return changes;
          }
        }
      }
    }
    return changes;
  }

  /** Accepts the given brokers if the disk of their replica of the partition works. */
  public static IntPredicate serving(
      MetadataImage image, TopicImage topic, PartitionImage state, IntPredicate takesPart) {
    return id -> {
      BrokerImage broker = image.cluster().broker(id);
      return broker != null
          && takesPart.test(id)
          && !broker.storage().isOffline(topic.id(), state.partition());
    };
  }

  /** Accepts active brokers if the disk of their replica of the partition works. */
  public static IntPredicate serving(MetadataImage image, TopicImage topic, PartitionImage state) {
    return id -> image.cluster().serves(id, topic.id(), state.partition());
  }
}
