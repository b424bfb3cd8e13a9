package io.millrace.log.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The configs of brokers that can be changed while they run. Each can be set as the default of all
 * brokers, and most for one broker. Constants; any thread.
 */
public final class DynamicBrokerConfigs {

  public static final ConfigKey<Long> LEADER_THROTTLED_RATE =
      ConfigKey.bigInteger(
          "leader.replication.throttled.rate",
          Long.MAX_VALUE,
          0,
          Long.MAX_VALUE,
          "Bytes per second that the broker sends to followers that are not in sync, for the"
              + " replicas in leader.replication.throttled.replicas of each topic.");
  public static final ConfigKey<Long> FOLLOWER_THROTTLED_RATE =
      ConfigKey.bigInteger(
          "follower.replication.throttled.rate",
          Long.MAX_VALUE,
          0,
          Long.MAX_VALUE,
          "Bytes per second that the broker copies for replicas that are not in sync and are in"
              + " follower.replication.throttled.replicas of their topic.");

  public static final ConfigKey<Long> DIRECTORY_MOVE_RATE =
      ConfigKey.bigInteger(
          "replica.alter.log.dirs.io.max.bytes.per.second",
          Long.MAX_VALUE,
          1,
          Long.MAX_VALUE,
          "Bytes per second that the broker copies for replicas that are moved to another of its log"
              + " directories.");

  public static final ConfigKey<Long> REASSIGNMENT_THROTTLED_RATE =
      ConfigKey.bigInteger(
          "reassignment.throttled.rate",
          Long.MAX_VALUE,
          1,
          Long.MAX_VALUE,
          "Bytes per second that the broker sends, and that it copies, for partitions that"
              + " are being moved. It replaces their automatic pace. Removed when the last manual"
              + " move finishes, or after a minute without any move.");

  public static final ConfigKey<Integer> MAX_CONNECTIONS =
      ConfigKey.integer(
              "max.connections",
              Integer.MAX_VALUE,
              0,
              Integer.MAX_VALUE,
              "Maximum number of connections of clients; further ones are closed.")
          .usable(1, Integer.MAX_VALUE);

  public static final int MAX_CLEANER_THREADS = 64;

  public static final ConfigKey<Integer> CLEANER_THREADS =
      ConfigKey.integer(
              "log.cleaner.threads",
              1,
              0,
              Integer.MAX_VALUE,
              "Threads that compact logs, for all directories; 0 turns compaction off.")
          .usable(0, MAX_CLEANER_THREADS);

  public static final ConfigKey<Double> CLEANER_IO_MAX =
      ConfigKey.fraction(
              "log.cleaner.io.max.bytes.per.second",
              Double.MAX_VALUE,
              0,
              Double.MAX_VALUE,
              "Bytes that compaction may read and write per second.")
          .usable(1.0, Double.MAX_VALUE);

  public static final ConfigKey<Long> CLEANER_BUFFER =
      ConfigKey.bigInteger(
              "log.cleaner.dedupe.buffer.size",
              128L << 20,
              1,
              Long.MAX_VALUE,
              "Memory for keys while logs are compacted, for all threads together; allocated as"
                  + " needed, and as far as the heap has room.")
          .usable(1L << 20, 16L << 30);

  public static final ConfigKey<Long> CLEANER_BACKOFF =
      ConfigKey.bigInteger(
              "log.cleaner.backoff.ms",
              15_000,
              0,
              Long.MAX_VALUE,
              "Time until the next check when no log needs compaction.")
          .usable(1L, Long.MAX_VALUE);

  public static final ConfigKey<Integer> REPLICA_FETCHERS =
      ConfigKey.integer(
              "num.replica.fetchers",
              ThreadCounts.ofThisProcess().fetchersPerLeader(),
              0,
              Integer.MAX_VALUE,
              "Fetchers that copy from each leader, as far as the memory allows. They run on the"
                  + " network threads. By default, one for every four processors, at most 8.")
          .usable(1, 32);

  public static final ConfigKey<Integer> REPLICA_FETCH_MAX =
      ConfigKey.integer(
              "replica.fetch.max.bytes",
              4 * 1024 * 1024,
              0,
              Integer.MAX_VALUE,
              "Bytes a follower asks for per partition.")
          .usable(1024, Integer.MAX_VALUE);

  public static final ConfigKey<Integer> REPLICA_FETCH_RESPONSE_MAX =
      ConfigKey.integer(
              "replica.fetch.response.max.bytes",
              16 * 1024 * 1024,
              0,
              Integer.MAX_VALUE,
              "Bytes a follower asks for in one fetch.")
          .usable(1024, Integer.MAX_VALUE);

  public static final ConfigKey<Integer> REPLICA_FETCH_BACKOFF =
      ConfigKey.integer(
              "replica.fetch.backoff.ms",
              100,
              0,
              Integer.MAX_VALUE,
              "How long a follower backs off after a failed fetch.")
          .usable(1, 600_000);

  public static final ConfigKey<Integer> PRODUCER_EXPIRATION_MS =
      ConfigKey.integer(
          "producer.id.expiration.ms",
          86_400_000,
          1,
          Integer.MAX_VALUE,
          "How long an idle idempotent producer is remembered. Retries after that time are written"
              + " again, so keep it above the clients' delivery.timeout.ms.");

  public static final ConfigKey<Boolean> AUTO_REBALANCE =
      ConfigKey.bool(
          "auto.rebalance.enable",
          true,
          "Moves replicas to new brokers and disks and away from full disks, restores their spread"
              + " over racks, and balances leaders by traffic. If you use a properties file, set it"
              + " on all nodes.");

  public static final ConfigKey<Integer> REBALANCE_DISK_PERCENT =
      ConfigKey.integer(
          "auto.rebalance.disk.percent",
          80,
          20,
          100,
          "Replicas leave a disk or a broker when logs take more than this percentage of the space"
              + " that is available to them. If you use a properties file, set it on all nodes.");

  public static final ConfigKey<Integer> REBALANCE_WINDOW =
      ConfigKey.integer(
          "auto.rebalance.window.ms",
          300_000,
          1_000,
          Integer.MAX_VALUE,
          "Balancing averages the traffic over about this time. If you use a properties file, set"
              + " it on all nodes.");

  public static final ConfigKey<Long> HEAL_AFTER =
      ConfigKey.bigInteger(
              "replica.heal.after.ms",
              1_800_000,
              0,
              Long.MAX_VALUE,
              "When a broker is down for this long, its replicas are rebuilt on other brokers;"
                  + " 0 for never. If you use a properties file, set it on the voters.")
          .usable(0L, Integer.MAX_VALUE * 1_000L);

  public static final ConfigKey<Boolean> SLOW_DETECTION =
      ConfigKey.bool(
          "slow.broker.detection.enable",
          true,
          "Moves leadership away from a broker that is much slower than its peers, and takes it out of"
              + " the in-sync replicas until it has recovered. If you use a properties file, set it on all brokers.");

  public static final ConfigKey<Long> CLOCK_HOLD =
      ConfigKey.bigInteger(
          "clock.jump.hold.ms",
          86_400_000,
          0,
          Long.MAX_VALUE,
          "How long the broker doubts a clock that has jumped, unless other brokers confirm it."
              + " Until then, data expires as if the clock had not jumped.");

  public static final ConfigKey<Long> DELETE_GRACE =
      ConfigKey.bigInteger(
          "delete.topic.grace.ms",
          86_400_000,
          -1,
          Long.MAX_VALUE,
          "How long a deleted topic is kept for 'millrace topics undelete'; -1 for the topic's"
              + " file.delete.delay.ms. When neither is set, the topic goes earlier if its space is"
              + " needed or its records must expire. If you use a properties file, set it on all"
              + " brokers.");

  public static final ConfigKey<Long> DISK_RESERVE =
      ConfigKey.bigInteger(
          "log.disk.reserve.bytes",
          -1,
          -1,
          1L << 50,
          "A log directory with less free space than this takes no records from producers. With -1, the"
              + " reserve is 5% of the disk, but at most 512 MiB; 0 turns it off."
              + " No reserve takes more than half of a disk.");

  public static final ConfigKey<Boolean> FLUSH_TUNING =
      ConfigKey.bool(
          "log.flush.tuning.enable",
          true,
          "Lets a saturated disk trade latency and CPU time for throughput.");

  public static final ConfigKey<Boolean> READ_PACING =
      ConfigKey.bool(
          "log.read.pacing.enable",
          true,
          "Slows reads of old records while producers wait for the disk.");

  /** See {@code MetadataImage.isCordoned}. */
  static final ConfigKey<String> CORDONED =
      new ConfigKey<>(
          "cordoned.log.dirs",
          ConfigType.LIST,
          "",
          "* for all log directories, or nothing",
          "With *, the broker keeps its replicas and gets no new ones.",
          text -> text.isEmpty() || text.equals("*") ? text : null);

  /** See {@code MetadataImage.isDrained}. */
  static final ConfigKey<Boolean> DRAIN =
      ConfigKey.bool(
          "broker.drain.enable", false, "Moves all replicas of the broker to other brokers.");

  /** See {@code RevokedKey}. The controller checks the items. */
  static final ConfigKey<String> REVOKED_KEYS =
      new ConfigKey<>(
          "security.revoked.keys",
          ConfigType.LIST,
          "",
          "a list of NODE_ID:HASH",
          "The keys that all nodes refuse. 'millrace secure revoke' adds to it.",
          text -> text);

  /** The configs that a node's file cannot set. */
  public static final List<ConfigKey<?>> ONLY_DYNAMIC =
      List.of(
          CORDONED,
          DIRECTORY_MOVE_RATE,
          DRAIN,
          FOLLOWER_THROTTLED_RATE,
          LEADER_THROTTLED_RATE,
          REASSIGNMENT_THROTTLED_RATE,
          REVOKED_KEYS);

  /** The configs of a node's file, apart from the defaults of topic configs. */
  private static final List<ConfigKey<?>> ALSO_IN_FILE =
      List.of(
          AUTO_REBALANCE,
          CLEANER_BACKOFF,
          CLEANER_BUFFER,
          CLEANER_IO_MAX,
          CLEANER_THREADS,
          CLOCK_HOLD,
          DELETE_GRACE,
          DISK_RESERVE,
          FLUSH_TUNING,
          HEAL_AFTER,
          MAX_CONNECTIONS,
          ConnectionKeys.PER_IP,
          ConnectionKeys.OVERRIDES,
          ConnectionKeys.CREATION_RATE,
          PRODUCER_EXPIRATION_MS,
          READ_PACING,
          REBALANCE_DISK_PERCENT,
          REBALANCE_WINDOW,
          REPLICA_FETCHERS,
          REPLICA_FETCH_BACKOFF,
          REPLICA_FETCH_MAX,
          REPLICA_FETCH_RESPONSE_MAX,
          SLOW_DETECTION);

  /** The active controller uses these for the whole cluster. */
  private static final Set<ConfigKey<?>> CLUSTER_WIDE =
      Set.of(
          AUTO_REBALANCE,
          DELETE_GRACE,
          HEAL_AFTER,
          REBALANCE_DISK_PERCENT,
          REBALANCE_WINDOW,
          SLOW_DETECTION);

  /** Defaults of topic configs that are not read again while the broker runs. */
  private static final Set<ConfigKey<?>> FIXED =
      Set.of(TopicConfigs.UNCLEAN_ELECTION, TopicConfigs.START_ADDED_PARTITIONS);

  /** A stored limit applies even after a restart, and only a new connection can change it. */
  private static final int MIN_DYNAMIC_CONNECTIONS = 100;

  private static final List<ConfigKey<?>> ALL = declare();
  private static final Map<String, ConfigKey<?>> BY_NAME =
      ALL.stream().collect(Collectors.toMap(ConfigKey::name, key -> key));

  private DynamicBrokerConfigs() {}

  private static List<ConfigKey<?>> declare() {
    List<ConfigKey<?>> keys = new ArrayList<>(ONLY_DYNAMIC);
    keys.addAll(ALSO_IN_FILE);
    for (TopicConfigKey topicKey : TopicConfigs.all()) {
      ConfigKey<?> nodeKey = topicKey.nodeKey();
      if (nodeKey != null && topicKey.implemented() && !FIXED.contains(topicKey.key())) {
        keys.add(nodeKey);
      }
    }
    return List.copyOf(keys);
  }

  public static List<ConfigKey<?>> all() {
    return ALL;
  }

  /** The topic config that a broker config is the default of; null if there is none. */
  public static @Nullable String topicConfig(String name) {
    if (find(name) != null) {
      for (TopicConfigKey topicKey : TopicConfigs.all()) {
        if (topicKey.nodeKey() != null && topicKey.nodeKey().name().equals(name)) {
          return topicKey.name();
        }
      }
    }
    return null;
  }

  /**
   * Whether the config is the state of a cordon, a drain, a move or a revocation. Tools that
   * replace all configs of a broker do not know it, and must not reset it.
   */
  public static boolean belongsToAnOperation(ConfigKey<?> key) {
    return key.equals(CORDONED)
        || key.equals(REVOKED_KEYS)
        || key.equals(DRAIN)
        || key.equals(REASSIGNMENT_THROTTLED_RATE);
  }

  /** Whether the config can only be set for all brokers together. */
  public static boolean isClusterWide(String name) {
    return CLUSTER_WIDE.stream().anyMatch(key -> key.name().equals(name));
  }

  public static @Nullable ConfigKey<?> find(String name) {
    return BY_NAME.get(name);
  }

  /**
   * Checks a new value.
   *
   * @throws ConfigException if the config cannot be changed while the broker runs, or the value is
   *     out of range
   */
  public static void check(String name, String value) {
    ConfigKey<?> key = find(name);
    if (name.matches("(.*\\.)?ssl\\.\\w+\\.location")) { // Kafka's way to trigger a reload
      throw new ConfigException(
          name
              + " cannot be changed while the broker runs: replace the file instead, and the broker reloads it automatically");
    }
    if (key == null) {
      throw new ConfigException(
          name
              + " cannot be changed while the broker runs: set it in the broker's file and restart"
              + " the broker");
    }
    key.parse(value);
    if (name.equals(MAX_CONNECTIONS.name())
        && MAX_CONNECTIONS.parse(value) < MIN_DYNAMIC_CONNECTIONS) {
      throw new ConfigException(
          name
              + "="
              + value
              + " could lock out the command that would undo it: set at least "
              + MIN_DYNAMIC_CONNECTIONS
              + ", or set it in the broker's file");
    }
  }
}
