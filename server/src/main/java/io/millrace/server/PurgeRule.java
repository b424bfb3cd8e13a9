package io.millrace.server;

import io.millrace.concurrent.Clock;
import io.millrace.metadata.image.DeletedTopicImage;
import io.millrace.metadata.image.TopicsImage;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which deleted topics are purged. Not thread-safe. */
final class PurgeRule {
  private static final Logger LOG = LoggerFactory.getLogger(PurgeRule.class);

  /** Bounds the heap that deleted topics take. Each topic, partition and config is an entry. */
  static final int MAX_ENTRIES = 50_000;

  /** A long config counts as several entries. */
  private static final int CHARS_PER_ENTRY = 100;

  private record Deletion(Uuid topicId, long deletedMs) {}

  private final Clock clock;

  /** When this broker first saw each deletion. The clock that dated it may have been ahead. */
  private Map<Deletion, Long> seenNanos = Map.of();

  PurgeRule(Clock clock) {
    this.clock = clock;
  }

  List<DeletedTopicImage> due(TopicsImage topics) {
    List<DeletedTopicImage> newestFirst = new ArrayList<>();
    topics.deleted().values().forEach(newestFirst::add);
    newestFirst.sort(Comparator.comparingLong(DeletedTopicImage::deletedMs).reversed());
    long nowNanos = clock.monotonicNanos();
    long nowMs = clock.earliestMillis();
    Map<Deletion, Long> seen = new HashMap<>();
    List<DeletedTopicImage> due = new ArrayList<>();
    long entries = 0;
    int early = 0;
    for (DeletedTopicImage deleted : newestFirst) {
      Deletion deletion = new Deletion(deleted.topic().id(), deleted.deletedMs());
      long since = seenNanos.getOrDefault(deletion, nowNanos);
      seen.put(deletion, since);
      if (nowMs >= deleted.purgeMs()
          || TimeUnit.NANOSECONDS.toMillis(nowNanos - since) >= deleted.graceMs()) {
        due.add(deleted);
        continue;
      }
      entries += entries(deleted);
      if (entries > MAX_ENTRIES) {
        due.add(deleted);
        early++;
      }
    }
    seenNanos = seen;
    if (early > 0) {
      LOG.warn(
          "purging the oldest deleted topics early, because there are too many topics={} entries={} limit={}",
          early,
          entries,
          MAX_ENTRIES);
    }
    return due;
  }

  private static long entries(DeletedTopicImage deleted) {
    return 1L
        + deleted.topic().partitions().size()
        + deleted.configs().values().stream()
            .mapToLong(value -> 1 + value.length() / CHARS_PER_ENTRY)
            .sum();
  }
}
