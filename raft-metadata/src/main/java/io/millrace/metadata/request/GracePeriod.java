package io.millrace.metadata.request;

import io.millrace.api.Internal;
import io.millrace.concurrent.Clock;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.DeletedTopicImage;
import io.millrace.metadata.image.Feature;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.record.MetadataChange;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The time in which a deleted topic can be undeleted.
 *
 * @param startMs the time of the deletion
 * @param millis its length
 * @param isDefault whether the topic's own {@code file.delete.delay.ms} replaces that length
 * @param dateUnconfirmed see {@link DeletedTopicImage#dateUnconfirmed}
 */
public record GracePeriod(
    long startMs, long millis, boolean isDefault, @Internal boolean dateUnconfirmed) {
  private static final String FILE_DELAY = "file.delete.delay.ms";

  public GracePeriod(long startMs, long millis, boolean isDefault) {
    this(startMs, millis, isDefault, false);
  }

  /** The grace period of a topic that is deleted now. */
  @Internal
  public static GracePeriod startingNow(Clock clock, long millis, boolean isDefault) {
    // In the other order, a comparison between the two calls would confirm a wrong date.
    boolean unconfirmed = clock.awaitsComparison();
    return new GracePeriod(clock.graceStartMillis(), millis, isDefault, unconfirmed);
  }

  /** The changes that keep a topic which is being deleted; none if it cannot be undeleted. */
  List<MetadataChange> begin(TopicImage topic, MetadataImage image, DecisionContext context) {
    Map<String, String> configs = new HashMap<>();
    image
        .configs()
        .of(ConfigResource.topic(topic.name()))
        .forEach(config -> configs.put(config.getKey(), config.getValue()));
    return lengthFor(configs) > 0 && outdatedBrokers(image, context).isEmpty()
        ? List.of(keep(topic, configs, image))
        : List.of();
  }

  MetadataChange keep(TopicImage topic, Map<String, String> configs, MetadataImage image) {
    Map<Integer, Uuid> directories = new HashMap<>();
    for (PartitionImage partition : topic.partitions()) {
      for (int id : partition.replicas()) {
        BrokerImage broker = image.cluster().broker(id);
        if (broker != null) {
          directories.put(id, broker.directory());
        }
      }
    }
    var deleted =
        new DeletedTopicImage(
            topic, configs, directories, startMs, lengthFor(configs), dateUnconfirmed);
    return MetadataChange.put(new MetadataRecord.DeletedTopicRecord(deleted));
  }

  private long lengthFor(Map<String, String> configs) {
    String own = isDefault ? configs.get(FILE_DELAY) : null;
    try {
      return own == null ? millis : Long.parseLong(own.strip());
    } catch (NumberFormatException e) {
      return millis;
    }
  }

  /** The connected brokers of earlier releases, which do not keep the data of deleted topics. */
  static List<Integer> outdatedBrokers(MetadataImage image, DecisionContext context) {
    List<Integer> outdated = new ArrayList<>();
    for (BrokerImage broker : image.cluster().brokers().values()) {
      if (context.sessionConnected().test(broker.id())
          && !context.features().apply(broker.id()).containsKey(Feature.UNDELETE)) {
        outdated.add(broker.id());
      }
    }
    return outdated;
  }
}
