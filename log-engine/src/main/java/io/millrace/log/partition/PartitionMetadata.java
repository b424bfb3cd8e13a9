package io.millrace.log.partition;

import io.millrace.log.TopicPartitionId;
import io.millrace.log.storage.AtomicFile;
import io.millrace.log.storage.LogFile;
import io.millrace.log.storage.LogStorage;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code partition.metadata} of a partition's directory: which topic it belongs to, in
 * Kafka's form.
 */
public final class PartitionMetadata {

  public static final String FILE = "partition.metadata";

  private static final Logger LOG = LoggerFactory.getLogger(PartitionMetadata.class);

  private static final String VERSION_LINE = "version: 0";
  private static final String ID_PREFIX = "topic_id: ";

  private PartitionMetadata() {}

  /** Writes the file; it becomes durable with the log's first records. */
  public static void write(LogStorage storage, TopicPartitionId id) throws IOException {
    String text = VERSION_LINE + "\n" + ID_PREFIX + id.topicId() + "\n";
    try (LogFile file = storage.open(AtomicFile.join(id.directoryName(), FILE), true)) {
      file.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
    }
  }

  /** Replaces a damaged file, and returns once that is durable. */
  public static void restore(LogStorage storage, TopicPartitionId id) throws IOException {
    LOG.warn("replacing a damaged {} path={}/{}", FILE, storage.describe(), id.directoryName());
    write(storage, id); // in place: a directory without the file is not taken for a log
    force(storage, id.directoryName());
  }

  /** Makes the content of the file durable. */
  public static void force(LogStorage storage, String directory) throws IOException {
    try (LogFile file = storage.open(AtomicFile.join(directory, FILE), false)) {
      file.force();
    }
  }

  /**
   * Reads which partition a directory belongs to.
   *
   * @return null when the name is not a partition's, or the file is missing or incomplete: such a
   *     log was never durable
   */
  public static @Nullable TopicPartitionId read(LogStorage storage, String directory)
      throws IOException {
    if (directory.lastIndexOf('-') <= 0) {
      return null;
    }
    byte[] bytes = AtomicFile.read(storage, AtomicFile.join(directory, FILE));
    if (bytes == null) {
      return null;
    }
    String[] lines = new String(bytes, StandardCharsets.UTF_8).split("\n", -1);
    if (lines.length < 2 || !lines[0].equals(VERSION_LINE) || !lines[1].startsWith(ID_PREFIX)) {
      return null;
    }
    try {
      Uuid topicId = Uuid.parse(lines[1].substring(ID_PREFIX.length()));
      TopicPartitionId id = TopicPartitionId.ofDirectory(topicId, directory);
      return id.directoryName().equals(directory) ? id : null;
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
