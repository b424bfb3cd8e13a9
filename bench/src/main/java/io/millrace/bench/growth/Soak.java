package io.millrace.bench.growth;

import io.millrace.bench.cluster.Cluster;
import io.millrace.bench.cluster.Millrace;
import io.millrace.bench.cluster.Needs;
import io.millrace.bench.cluster.Secured;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs three secured nodes under a light load that uses many features, while nodes are restarted
 * and killed, and judges whether counts level off.
 */
public record Soak(
    Millrace product, List<ForeignClient> foreignClients, Duration retention, Report report) {
  /** A restart would hide a leak, so this node stays up while it is counted. */
  private static final int WATCHED = 1;

  private static final List<Integer> OTHERS = List.of(2, 3);
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final Duration TIME_BETWEEN_FAULTS = Duration.ofMinutes(4);
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final Duration CHURN_PAUSE = Duration.ofSeconds(10);
  private static final Duration METADATA_PAUSE = Duration.ofMillis(100);

  /**
   * The optimizing compiler would take more CPU time than the load, and hide a rise of that time.
   */
  private static final String JVM_OPTIONS = "-XX:TieredStopAtLevel=1";

  public void run(Duration length, Duration interval, Path scratch) throws Exception {
    var nodes = new Counted(new Secured(product), settings(), JVM_OPTIONS);
    Set<Needs> needs = Set.of(Needs.DEFAULT_SETTINGS, Needs.OBJECT_STORE);
    List<PacedLoad> loads = new ArrayList<>();
    try (var cluster = new Cluster(nodes, ALL.size(), scratch, needs)) {
      try {
        cluster.format();
        cluster.start();
        startLoads(cluster, loads);
        try (var restarts = new Restarts(cluster, report)) {
          judge(watch(cluster, restarts, length, interval));
          restarts.judgeHealth(); // before a restart can clear what the watched node has found
          restarts.kill(WATCHED);
          restarts.roll(ALL);
          judgeUploads(cluster);
          restarts.judgeHealth();
        }
        loads.forEach(PacedLoad::stopWriting);
        for (PacedLoad load : loads) {
          load.finish(report);
        }
      } finally {
        loads.forEach(PacedLoad::close);
        report.keepLogs(cluster, "until-end");
      }
    }
  }

  /** The defaults, except that everything expires within minutes instead of days. */
  private Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>();
    Stream.of("log.retention.ms", "producer.id.expiration.ms", "transactional.id.expiration.ms")
        .forEach(key -> settings.put(key, partOfRetention(1)));
    settings.put("offsets.retention.minutes", Long.toString(retention.toMinutes()));
    Stream.of(
            "delete.topic.grace.ms",
            "log.roll.ms",
            "log.cleaner.delete.retention.ms",
            "log.retention.check.interval.ms",
            "offsets.retention.check.interval.ms",
            "producer.id.expiration.check.interval.ms")
        .forEach(key -> settings.put(key, partOfRetention(7)));
    settings.put("offsets.retention.keep.unread", "false"); // or they stay until memory is short
    // This load would take most of an hour to fill the default cache.
    settings.put("remote.storage.cache.bytes", Integer.toString(8 << 20));
    return settings;
  }

  private String partOfRetention(int divisor) {
    return Long.toString(retention.toMillis() / divisor);
  }

  private void startLoads(Cluster cluster, List<PacedLoad> loads) throws Exception {
    var login = Application.register(cluster.clients().admin(), Secured.authority(cluster));
    var idle = new NumberedTopic(cluster.clients(), login.settings(), "idle").create(Map.of());
    var events = idle.named("events").create(Map.of());
    var history =
        idle.named("history")
            .create(Map.of("remote.storage.enable", "true", "local.retention.ms", "1000"));
    var latest = idle.named("latest").create(Map.of("cleanup.policy", "compact"));
    var payments = idle.named("payments").create(Map.of());
    var jobs = idle.named("jobs").create(Map.of());
    var own = idle.named("millrace-client").create(Map.of());
    // Late enough to read from the object store, and well before the records expire.
    Duration late = retention.dividedBy(3);
    loads.add(new PacedLoad(product, "retention", new PlainLoad(events), PAUSE, late));
    loads.add(new PacedLoad(product, "tiering", new PlainLoad(history), PAUSE, late));
    loads.add(new PacedLoad(product, "compaction", new CompactedLoad(latest), PAUSE, late));
    loads.add(new PacedLoad(product, "transactions", new TransactionLoad(payments), PAUSE, late));
    loads.add(checkedAtOnce("queue", new QueueLoad(jobs), PAUSE));
    loads.add(checkedAtOnce("new topics", new ChurnLoad(idle), CHURN_PAUSE));
    loads.add(checkedAtOnce("metadata", new MetadataLoad(idle), METADATA_PAUSE));
    loads.add(checkedAtOnce(own.name(), new OwnClientLoad(own), PAUSE));
    for (ForeignClient client : foreignClients) {
      var topic = idle.named(client.name()).create(Map.of());
      var load = new ForeignLoad(client, topic, login, report.file(client.name() + ".log"));
      loads.add(checkedAtOnce(client.name(), load, PAUSE));
    }
  }

  private PacedLoad checkedAtOnce(String name, Load load, Duration pause) {
    return new PacedLoad(product, name, load, pause, Duration.ZERO);
  }

  private List<Sample> watch(Cluster cluster, Restarts restarts, Duration length, Duration interval)
      throws Exception {
    List<Sample> samples = new ArrayList<>();
    long began = System.nanoTime();
    long previousNanos = began;
    Sample previous = sample(cluster, Duration.ZERO);
    int faults = 0;
    for (Duration due = interval; due.compareTo(length) <= 0; due = due.plus(interval)) {
      long early = began + due.toNanos() - System.nanoTime();
      if (early < 0) {
        continue; // a recovery has taken longer, and a rate needs a whole interval
      }
      TimeUnit.NANOSECONDS.sleep(early);
      long now = System.nanoTime();
      Sample totals = sample(cluster, due);
      Sample rates = totals.withRatesSince(previous, Duration.ofNanos(now - previousNanos));
      report.counts(product, "node %d, %d s".formatted(WATCHED, due.toSeconds()), rates);
      samples.add(rates);
      previous = totals;
      previousNanos = now;
      if (due.compareTo(TIME_BETWEEN_FAULTS.multipliedBy(faults)) > 0) {
        disturb(restarts, faults++);
      }
    }
    return samples;
  }

  /** Kills each of the other nodes twice, then restarts both cleanly, and so on. */
  private static void disturb(Restarts restarts, int turn) throws Exception {
    if (turn % 5 == 4) {
      restarts.roll(OTHERS);
    } else {
      restarts.kill(OTHERS.get(turn % OTHERS.size()));
    }
  }

  private Sample sample(Cluster cluster, Duration time) throws IOException, InterruptedException {
    Path histogram = report.file(cluster, WATCHED, "%05d.histogram".formatted(time.toSeconds()));
    return Sample.take(cluster, WATCHED, histogram).plus(Sample.ofFiles(cluster.objectStore()));
  }

  private void judge(List<Sample> samples) {
    if (samples.size() < Trend.MIN_SAMPLES) {
      report.goal(product, false, samples.size() + " samples are too few to show a trend");
      return;
    }
    for (Count count : Count.values()) {
      Trend trend = Trend.of(count, samples);
      report.goal(product, trend.isLevel(), trend.describe());
    }
  }

  private void judgeUploads(Cluster cluster) throws InterruptedException, ExecutionException {
    var partition = new TopicPartition("history", 0);
    long uploaded =
        cluster
            .clients()
            .admin()
            .listOffsets(Map.of(partition, OffsetSpec.latestTiered()))
            .partitionResult(partition)
            .get()
            .offset();
    report.goal(product, uploaded > 0, partition + " was uploaded up to offset " + uploaded);
  }
}
