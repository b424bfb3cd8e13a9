package io.millrace.server.coordinator.transaction;

import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Set;

/**
 * The end of a transaction in a topic that was deleted at the time.
 *
 * @param producer the producer id, and the epoch of the marker
 * @param protocol see {@link TransactionValue#protocol}
 */
public record DeferredMarker(
    Uuid topicId, List<Integer> partitions, Producer producer, boolean committed, short protocol) {
  public DeferredMarker {
    partitions = List.copyOf(partitions);
  }

  DeferredMarker without(Set<Integer> written) {
    return new DeferredMarker(
        topicId,
        partitions.stream().filter(one -> !written.contains(one)).toList(),
        producer,
        committed,
        protocol);
  }
}
