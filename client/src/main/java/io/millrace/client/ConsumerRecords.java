package io.millrace.client;

import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The records that {@link Consumer#poll} returns, in order within each partition. Immutable. */
public final class ConsumerRecords<K, V> implements Iterable<ConsumerRecord<K, V>> {

  private static final int PRINTED = 10;

  private final Map<TopicPartition, List<ConsumerRecord<K, V>>> byPartition;
  private final int count;

  /** Copies the lists. */
  public ConsumerRecords(Map<TopicPartition, List<ConsumerRecord<K, V>>> records) {
    Map<TopicPartition, List<ConsumerRecord<K, V>>> copy = new LinkedHashMap<>();
    int total = 0;
    for (Map.Entry<TopicPartition, List<ConsumerRecord<K, V>>> entry : records.entrySet()) {
      copy.put(entry.getKey(), List.copyOf(entry.getValue()));
      total += entry.getValue().size();
    }
    this.byPartition = Collections.unmodifiableMap(copy);
    this.count = total;
  }

  /** No records. */
  public static <K, V> ConsumerRecords<K, V> empty() {
    return new ConsumerRecords<>(Map.of());
  }

  /** The number of records. */
  public int count() {
    return count;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /** The partitions with at least one record. */
  public Set<TopicPartition> partitions() {
    return byPartition.keySet();
  }

  /** The records of a partition; empty if there are none. */
  public List<ConsumerRecord<K, V>> records(TopicPartition partition) {
    return byPartition.getOrDefault(partition, List.of());
  }

  public Stream<ConsumerRecord<K, V>> stream() {
    return byPartition.values().stream().flatMap(List::stream);
  }

  @Override
  public Iterator<ConsumerRecord<K, V>> iterator() {
    // A stream's iterator is slow, and most polls of a backlog have one partition.
    if (byPartition.size() == 1) {
      return byPartition.values().iterator().next().iterator();
    }
    return stream().toList().iterator();
  }

  /** The number of records, and the first ten of them. */
  @Override
  public String toString() {
    String records =
        stream().limit(PRINTED).map(String::valueOf).collect(Collectors.joining(", ", "[", ""));
    return count
        + (count == 1 ? " record " : " records ")
        + records
        + (count > PRINTED ? ", ...]" : "]");
  }
}
