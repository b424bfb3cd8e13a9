package io.millrace.metadata.image;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A feature whose level can be changed while the cluster runs, with Kafka's name and levels. The
 * level in force is in the metadata, as a default of all brokers.
 *
 * <p>Whatever an earlier release cannot read or would wrongly ignore gets a feature whose name
 * begins with {@code millrace.} and whose initial level is 0. See docs/design/quorum.md.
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
  SHARE_VERSION("share.version", 0, 2, 2),
  /** For Kafka's tools: the level of Kafka 4.4 (4.4-IV2). No stored format depends on it. */
  METADATA_VERSION("metadata.version", 33, 33, 33),
  /** At level 1, topics can have records in remote storage; see {@link RemoteLog}. */
  TIERED_STORAGE("millrace.tiered.storage", 0, 1, 0),

  /**
   * At level 1, all nodes obey a {@link StorageHold}, and hide the transactions that a restore has
   * cut off.
   */
  STORAGE_HOLD("millrace.storage.hold", 0, 1, 0),

  /** At level 1, the metadata may be older than the logs, because the quorum was recovered. */
  QUORUM_RECOVERY("millrace.quorum.recovery", 0, 1, 0),
  /** At level 1, all nodes refuse the keys in {@link RevokedKey#CONFIG}. */
  REVOCATION("millrace.revocation", 0, 1, 0),

  /**
   * At level 1, topics can be a {@link Mirror}, and logs can have a batch that resets producers.
   */
  LINKS("millrace.links", 0, 1, 0),

  /** At level 1, all nodes know a login's groups, and obey the ACLs for {@code Group:NAME}. */
  USER_GROUPS("millrace.user.groups", 0, 1, 0),

  /** At level 1, all brokers obey the topic configs that refuse records without a schema. */
  SCHEMA_VALIDATION("millrace.schema.validation", 0, 1, 0),

  /** At level 1, all nodes know the members, prefixes and budgets of teams. */
  TEAMS("millrace.teams", 0, 1, 0),

  /**
   * At level 1, with which a new cluster begins, the metadata name the log of each replica, and
   * journals can be compressed.
   */
  REPLICA_VERSION("millrace.replica.version", 0, 1, 0);

  /** Not features. A controller of 1.4.0 takes a node without these names for an older one. */
  private static final List<String> ABILITIES = List.of("millrace.undelete", "millrace.log.ends");

  private static final String OWN_PREFIX = "millrace.";

  private final String key;
  private final int lowest;
  private final int highest;
  private final int initial;

  /**
   * @param initial the level until somebody changes it. Every release can run at this level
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

  /** False if data may depend on the level: lowering it would admit nodes that cannot use them. */
  public boolean canBeLowered() {
    return !key.startsWith(OWN_PREFIX);
  }

  /** The highest level of each feature that this version supports, by name. */
  public static Map<String, Integer> supported() {
    Map<String, Integer> levels = new TreeMap<>();
    for (Feature feature : values()) {
      levels.put(feature.key, feature.highest);
    }
    ABILITIES.forEach(name -> levels.put(name, 1));
    return levels;
  }

  /**
   * The highest level at which a node can run.
   *
   * @param reported its {@link #supported}; empty if it has reported nothing
   */
  public int highestOf(Map<String, Integer> reported) {
    return reported.getOrDefault(key, initial);
  }

  /**
   * A level in force that a node does not support, as {@code name=level}; null if there is none.
   * This includes features of later versions.
   *
   * @param reported as in {@link #highestOf}
   */
  public static @Nullable String missingFrom(Map<String, Integer> reported, MetadataImage image) {
    for (var config : image.configs().of(ConfigResource.BROKER_DEFAULT)) {
      String name = config.getKey();
      Feature known = named(name);
      if (known != null || name.startsWith(OWN_PREFIX)) {
        int highest = known != null ? known.highestOf(reported) : reported.getOrDefault(name, 0);
        if (Integer.parseInt(config.getValue()) > highest) {
          return name + "=" + config.getValue();
        }
      }
    }
    return null;
  }
}
