package io.millrace.client;

import java.util.List;

/**
 * What a restore has brought back.
 *
 * @param clusterId the cluster that wrote the backup
 * @param partitions those of the tiered topics
 * @param groups the groups whose offsets were restored
 * @param notes what is missing or different, in sentences
 */
public record RestoreReport(
    String clusterId, List<Partition> partitions, List<String> groups, List<String> notes) {

  /**
   * @param endOffset the offset after the last restored record
   * @param maxTimestamp the time of the newest record; -1 if there is none
   */
  public record Partition(TopicPartition id, long startOffset, long endOffset, long maxTimestamp) {}

  public RestoreReport {
    partitions = List.copyOf(partitions);
    groups = List.copyOf(groups);
    notes = List.copyOf(notes);
  }
}
