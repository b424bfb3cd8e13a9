package io.millrace.tools.records;

import io.millrace.client.Admin;
import io.millrace.client.MillraceException;
import io.millrace.client.NewTopic;
import io.millrace.protocol.ErrorCode;
import io.millrace.text.InvalidTextException;
import io.millrace.text.InvalidTextException.Kind;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;

/** The topic that a command sends to. A new one gets the partitions that its records name. */
final class TargetTopic {
  /** A mistyped number must not create thousands of partitions. */
  private static final int MOST_CREATED = 1024;

  private final ClusterOptions cluster;
  private final Admin admin;
  private final String topic;
  private int partitions;
  private boolean mayGrow;

  TargetTopic(ClusterOptions cluster, Admin admin, String topic) {
    this.cluster = cluster;
    this.admin = admin;
    this.topic = topic;
    this.partitions = partitionCount();
  }

  boolean exists() {
    return partitions > 0;
  }

  /** Lets the topic grow if it still does not exist. In an existing topic, that would move keys. */
  void growIfNew() {
    mayGrow = partitions == 0 && partitionCount() == 0;
  }

  /** Checks the partition that the command line names. */
  void require(int partition) {
    if (exists() && partition >= partitions) {
      throw CommandFailure.usage(lacks(partition));
    }
  }

  /** Makes sure that the partition that a line names exists. */
  void provide(int partition, long line) throws InvalidTextException {
    if (partition < Math.max(1, partitions)) {
      return;
    }
    partitions = partitionCount();
    if (mayGrow && partition >= partitions && partition < MOST_CREATED) {
      grow(partition + 1);
    }
    if (partition >= partitions) {
      throw new InvalidTextException(
          Kind.SYNTAX,
          line,
          lacks(partition) + ". Give the topic more partitions, or add --ignore-partitions");
    }
  }

  private void grow(int count) {
    if (partitions == 0) {
      try {
        partitions = cluster.await(admin.createTopic(NewTopic.of(topic))).partitions();
      } catch (MillraceException e) { // an earlier record may have just created it
        if (e.error() != ErrorCode.TOPIC_ALREADY_EXISTS) {
          throw e;
        }
        partitions = partitionCount();
      }
    }
    if (partitions < count) {
      cluster.await(admin.createPartitions(Map.of(topic, count), false).get(topic));
      partitions = count;
    }
  }

  private String lacks(int partition) {
    return "topic "
        + topic
        + " has no partition "
        + partition
        + (exists() ? "; it has partitions 0 to " + (partitions - 1) : "");
  }

  /** The topic's number of partitions; 0 if it does not exist. */
  private int partitionCount() {
    try {
      return cluster.await(admin.describeTopics(List.of(topic)).get(topic)).partitions().size();
    } catch (MillraceException e) {
      if (e.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        return 0; // the first record creates it
      }
      throw e;
    }
  }

  /** The source of a copy may have further partitions that are empty. */
  void reportGrowth(PrintWriter err) {
    if (mayGrow && partitions > 1) {
      err.println(
          "Topic "
              + topic
              + " has "
              + partitions
              + " partitions. If the source has more, add them: millrace topics alter "
              + topic
              + " --partitions N");
    }
  }
}
