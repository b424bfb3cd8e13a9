package io.millrace.log;

import io.millrace.protocol.TopicNames;
import io.millrace.protocol.Uuid;

/**
 * One partition of one incarnation of a topic. The name becomes a directory name, so an instance of
 * this type guarantees that the name is safe: legal characters only, never {@code .} or {@code ..},
 * short enough for a file system.
 *
 * @param topicId tells a re-created topic from its predecessor; {@link Uuid#ZERO} is refused
 * @param partition 0 or more
 */
public record TopicPartitionId(Uuid topicId, String topic, int partition) {

  public TopicPartitionId {
    String problem = TopicNames.problem(topic);
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    if (partition < 0) {
      throw new IllegalArgumentException(
          "partition " + partition + " of topic " + topic + " is negative");
    }
    if (topicId.equals(Uuid.ZERO)) {
      throw new IllegalArgumentException("topic " + topic + " has no id");
    }
  }

  /**
   * The inverse of {@link #directoryName}.
   *
   * @throws IllegalArgumentException if the name is not that of a partition's directory
   */
  public static TopicPartitionId ofDirectory(Uuid topicId, String name) {
    int dash = name.lastIndexOf('-');
    return new TopicPartitionId(
        topicId, name.substring(0, Math.max(0, dash)), Integer.parseInt(name.substring(dash + 1)));
  }

  /** The name of the partition's directory, {@code <topic>-<partition>}. */
  public String directoryName() {
    return topic + "-" + partition;
  }

  @Override
  public String toString() {
    return topic + "-" + partition + "(" + topicId + ")";
  }
}
