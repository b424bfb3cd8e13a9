package io.millrace.server.storage;

import io.millrace.protocol.Uuid;

/** A partition by the id of its topic, which a restore keeps. */
record PartitionKey(Uuid topicId, int partition) {}
