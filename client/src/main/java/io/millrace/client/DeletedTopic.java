package io.millrace.client;

import io.millrace.protocol.Uuid;
import java.time.Instant;

/**
 * A deleted topic that can still be undeleted, or a topic whose logs the brokers have set aside.
 *
 * @param deletedAt when it was deleted or set aside
 * @param purgeAt when its grace period ends; see {@link #expires}
 * @param bytes the size of its logs on all brokers that answered; -1 if that is not known
 * @param records the offsets between the starts and the ends of its partitions, which include
 *     transaction markers and compacted records; -1 if that is not known
 */
public record DeletedTopic(
    String name,
    Uuid topicId,
    int partitions,
    Instant deletedAt,
    Instant purgeAt,
    Reason reason,
    long bytes,
    long records) {

  /** Why the topic is not in service. */
  public enum Reason {
    /** Someone has deleted it. */
    DELETED,
    /** The metadata do not know it, for example because they were recovered from a backup. */
    UNKNOWN,
    /** These are former logs of partitions that went on without them. */
    SUPERSEDED
  }

  /** A deleted topic of unknown size. */
  public DeletedTopic(
      String name, Uuid topicId, int partitions, Instant deletedAt, Instant purgeAt) {
    this(name, topicId, partitions, deletedAt, purgeAt, Reason.DELETED, -1, -1);
  }

  /** False if the topic is kept until someone purges it. */
  public boolean expires() {
    return purgeAt.isBefore(Instant.ofEpochMilli(Long.MAX_VALUE));
  }
}
