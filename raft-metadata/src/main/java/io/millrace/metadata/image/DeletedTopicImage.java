package io.millrace.metadata.image;

import io.millrace.api.Internal;
import io.millrace.protocol.Uuid;
import java.util.Map;

/**
 * A deleted topic in its grace period. Its records and offsets are kept until it is purged.
 *
 * @param topic its state at the deletion
 * @param directories the data directory that each of its brokers had then. A broker with another
 *     one has lost its replicas
 * @param deletedMs the time of the deletion
 * @param dateUnconfirmed whether that time is from a clock that was not compared with other
 *     brokers, and so may be far too early
 */
public record DeletedTopicImage(
    TopicImage topic,
    Map<String, String> configs,
    Map<Integer, Uuid> directories,
    long deletedMs,
    long graceMs,
    @Internal boolean dateUnconfirmed) {
  public DeletedTopicImage {
    configs = Map.copyOf(configs);
    directories = Map.copyOf(directories);
  }

  public DeletedTopicImage(
      TopicImage topic,
      Map<String, String> configs,
      Map<Integer, Uuid> directories,
      long deletedMs,
      long graceMs) {
    this(topic, configs, directories, deletedMs, graceMs, false);
  }

  /** When the grace period ends. */
  public long purgeMs() {
    return deletedMs + Math.min(graceMs, Long.MAX_VALUE - deletedMs);
  }
}
