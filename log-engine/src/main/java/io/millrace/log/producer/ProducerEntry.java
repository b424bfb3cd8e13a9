package io.millrace.log.producer;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** One producer's state in one log: its epoch and its last five batches. */
final class ProducerEntry {

  /**
   * As many requests as a Kafka producer may have in flight, so any of them can be recognized when
   * repeated.
   */
  static final int BATCHES_KEPT = 5;

  private static final int MAX_BEHIND = 1 << 30;

  /** One remembered batch. */
  record Sent(int baseSequence, int lastSequence, long baseOffset, long lastOffset) {}

  final long producerId;
  final ArrayDeque<Sent> batches = new ArrayDeque<>(BATCHES_KEPT);
  short epoch;
  long lastActiveMs;
  long transactionStart = -1;

  /** Of the last batch or marker; -1 if the snapshot of an earlier release does not tell. */
  long lastOffset = -1;

  /** Whether it has ever remembered more than one batch. Short-lived producers often have not. */
  boolean isBusy;

  /** Of the last batch. Clients choose it, so it does not decide when the entry expires. */
  long lastTimestamp;

  /** Of the last transaction marker, -1 without one. */
  int coordinatorEpoch = -1;

  /**
   * Whether the log accepted all sequences of this epoch from 0 up to the last one. False without a
   * batch means that the next sequence is not known.
   */
  boolean hasAllSequences;

  /** The log has seen all sequences from this one to the last one. */
  private int firstSequence;

  /** Where the first batch or marker of this epoch is; -1 when that was before the snapshot. */
  private long epochStart = -1;

  /** Whether the log knew the producer in an earlier epoch, so that this one began at 0. */
  private boolean epochRaised;

  ProducerEntry(long producerId, short epoch, long lastActiveMs) {
    this.producerId = producerId;
    this.epoch = epoch;
    this.lastActiveMs = lastActiveMs;
    this.lastTimestamp = lastActiveMs;
  }

  @Nullable Sent find(int baseSequence, int lastSequence) {
    for (Sent sent : batches) {
      if (sent.baseSequence() == baseSequence && sent.lastSequence() == lastSequence) {
        return sent;
      }
    }
    return null;
  }

  /**
   * Whether the log certainly accepted a batch that is older than the remembered ones. Sequences
   * start again at 0 after the largest one, so a batch far behind may be a new one.
   */
  boolean hasAccepted(int baseSequence, int lastSequence) {
    int behind = lastSequence() - lastSequence;
    return !batches.isEmpty()
        && (hasAllSequences ? 0 : firstSequence) <= baseSequence
        && baseSequence <= lastSequence
        && 0 <= behind
        && behind <= MAX_BEHIND;
  }

  /** The sequence after which the next batch must come: -1 before the first of an epoch. */
  int lastSequence() {
    Sent last = batches.peekLast();
    return last == null ? -1 : last.lastSequence();
  }

  /** Whether the entry's state before an offset is known. */
  boolean isKnownBefore(long offset) {
    Sent first = batches.peekFirst();
    if (first != null && first.lastOffset() < offset) {
      return true;
    }
    boolean nothingSent = first == null || (epochRaised && first.baseSequence() == 0);
    return nothingSent && epochStart < offset;
  }

  long heapBytes() {
    return isBusy ? ProducerMemory.BUSY_PRODUCER_BYTES : ProducerMemory.PRODUCER_BYTES;
  }

  /** Notes the first batch of a producer. */
  void begin(long offset) {
    epochStart = offset;
  }

  void advanceEpoch(short newEpoch, long offset) {
    if (newEpoch != epoch) {
      epoch = newEpoch;
      epochStart = offset;
      epochRaised = true;
      batches.clear();
      hasAllSequences = true; // no batch in this epoch yet
    }
  }

  void remember(Sent sent) {
    // After a gap, the leader does not remember the earlier batches: they are compacted, or it had
    // forgotten the producer. Their sequences may be used again.
    if (batches.isEmpty() || sent.baseSequence() != ((lastSequence() + 1) & Integer.MAX_VALUE)) {
      hasAllSequences = sent.baseSequence() == 0;
      firstSequence = sent.baseSequence();
      batches.clear();
    }
    if (batches.size() == BATCHES_KEPT) {
      batches.removeFirst();
    }
    batches.addLast(sent);
    isBusy |= batches.size() > 1;
    lastOffset = sent.lastOffset();
  }
}
