package io.millrace.metadata.image;

import org.jspecify.annotations.Nullable;

/**
 * A feature whose level can be changed while the cluster runs, with Kafka's name and levels. The
 * level in force is in the metadata, as a default of all brokers.
 *
 * <p>Brokers do not register the levels that they support. During an upgrade from a version that
 * does not know {@link #STREAMS_VERSION}, its level applies to the new brokers only.
 */
public enum Feature {
  /** At level 1, groups can use the consumer protocol (KIP-848). */
  GROUP_VERSION("group.version", 0, 1, 1),
  /** At level 2, clients use a new producer epoch for each transaction (KIP-890). */
  TRANSACTION_VERSION("transaction.version", 0, 2, 2),
  /** At level 1, Kafka Streams programs can use the streams protocol (KIP-1071). */
  STREAMS_VERSION("streams.version", 0, 1, 1),

  /**
   * From level 1 there are share groups (KIP-932). Unlike in Kafka, dead letters need no higher
   * level.
   */
  SHARE_VERSION("share.version", 0, 2, 2);

  private final String key;
  private final int lowest;
  private final int highest;
  private final int initial;

  /**
   * @param initial the level until somebody changes it
   */
  Feature(String key, int lowest, int highest, int initial) {
    this.key = key;
    this.lowest = lowest;
    this.highest = highest;
    this.initial = initial;
  }

  public String key() {
    return key;
  }

  public int lowest() {
    return lowest;
  }

  public int highest() {
    return highest;
  }

  /** The feature with this name, or null. */
  public static @Nullable Feature named(String key) {
    for (Feature feature : values()) {
      if (feature.key.equals(key)) {
        return feature;
      }
    }
    return null;
  }

  /** The level in force. */
  public int level(MetadataImage image) {
    String level = image.configs().get(ConfigResource.BROKER_DEFAULT, key);
    return level == null ? initial : Integer.parseInt(level);
  }
}
