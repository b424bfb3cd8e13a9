package io.millrace.replication.tier;

import io.millrace.log.AbortedTransaction;
import io.millrace.log.EpochEnd;
import io.millrace.log.ProducerHistory;
import io.millrace.protocol.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the last segments of a partition to find the {@link EndState} that a lost manifest had.
 * Blocks; used once.
 */
final class EndScan {
  /**
   * Without a limit, a rebuild would download the whole history. Producers whose last batch is
   * further back are forgotten.
   */
  private static final long MAX_BYTES = 1L << 30;

  private final RemoteObjects objects;
  private final StoredSegments stored;
  private final ProducerHistory producers;
  private final List<EpochEnd> epochs = new ArrayList<>();
  private long maxProducerId = -1;

  EndScan(RemoteObjects objects, StoredSegments stored, ProducerHistory producers) {
    this.objects = objects;
    this.stored = stored;
    this.producers = producers;
  }

  /**
   * @param segments all of the partition; at least one
   * @param known the state in another manifest. If that ends among the segments, the scan begins
   *     there
   */
  EndState run(List<Extent> segments, EndState known) {
    int first = firstToRead(segments, known.offset());
    boolean continues = segments.get(first).baseOffset() == known.offset();
    producers.startFrom(continues ? known.producers() : new byte[0]);
    for (Extent segment : segments.subList(first, segments.size())) {
      if (!stored.read(segment, this::add)) {
        throw ObjectFormat.damaged(
            objects.records(segment).key(),
            "it does not match its index; add --verify to find all such objects");
      }
    }
    Extent last = segments.get(segments.size() - 1);
    var end =
        new EndState(
            last.endOffset(),
            epochs,
            producers.snapshot(),
            objects.index(last).join().abortingAt(last.endOffset()),
            Math.max(maxProducerId, known.maxProducerId()));
    return (continues ? known.followedBy(end, 0) : end)
        .withCutOff(
            known.cutOff().stream().filter(one -> one.lastOffset() <= end.offset()).toList())
        .withCutOff(cutOffIn(Extent.from(segments, known.offset() - 1)));
  }

  /**
   * The scan never crosses a gap, because a transaction whose marker is in the gap would seem to be
   * open.
   */
  private static int firstToRead(List<Extent> segments, long knownOffset) {
    int first = segments.size() - 1;
    long bytes = segments.get(first).bytes();
    while (first > 0
        && bytes < MAX_BYTES
        && segments.get(first).baseOffset() != knownOffset
        && segments.get(first - 1).endOffset() == segments.get(first).baseOffset()) {
      first--;
      bytes += segments.get(first).bytes();
    }
    return first;
  }

  private void add(RecordBatch batch) {
    producers.add(batch);
    maxProducerId = Math.max(maxProducerId, batch.producerId());
    EndState.extend(epochs, new EpochEnd(batch.partitionLeaderEpoch(), batch.nextOffset()));
  }

  /**
   * Finds the transactions that an earlier restore has cut off: the segment with the marker calls
   * them aborted, and the one before does not.
   */
  private List<AbortedTransaction> cutOffIn(List<Extent> segments) {
    List<AbortedTransaction> cutOff = new ArrayList<>();
    for (int i = 1; i < segments.size(); i++) {
      long border = segments.get(i).baseOffset();
      List<Long> announced = objects.index(segments.get(i - 1)).join().abortingAt(border);
      for (AbortedTransaction aborted : objects.index(segments.get(i)).join().aborted()) {
        if (aborted.firstOffset() < border && !announced.contains(aborted.producerId())) {
          cutOff.add(
              new AbortedTransaction(aborted.producerId(), aborted.firstOffset(), border, border));
        }
      }
    }
    return cutOff;
  }
}
