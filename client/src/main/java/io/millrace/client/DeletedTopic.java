package io.millrace.client;

import io.millrace.protocol.Uuid;
import java.time.Instant;

/**
 * A deleted topic that can still be undeleted.
 *
 * @param purgeAt when its grace period ends
 */
public record DeletedTopic(
    String name, Uuid topicId, int partitions, Instant deletedAt, Instant purgeAt) {}
