package io.millrace.log.partition;

import io.millrace.log.AbortedTransaction;
import io.millrace.log.segment.AbortedIndex;
import io.millrace.log.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds the aborted transactions in a part of a log. Any thread; may read the disk. */
final class AbortedSearch {

  private final LogState state;

  AbortedSearch(LogState state) {
    this.state = state;
  }

  /**
   * The transactions that may have records in a range of offsets, by their first offset. Their
   * markers can be in later segments.
   *
   * @param to at most the last stable offset
   */
  List<AbortedTransaction> find(long from, long to) throws IOException {
    List<AbortedTransaction> found = new ArrayList<>(0);
    for (Segment segment : state.segments.from(from)) {
      if (indexOf(segment).collect(from, to, found)) {
        break;
      }
    }
    found.sort(Comparator.comparingLong(AbortedTransaction::firstOffset));
    return found;
  }

  /** Whether {@link #find} needs no disk for the rest of an offset's segment. Never blocks. */
  boolean isInMemory(long from) {
    List<Segment> segments = state.segments.from(from);
    for (Segment segment : segments) {
      AbortedIndex index = segment.aborted().inMemory();
      if (index == null) {
        return false;
      }
      if (index.isCompleteBefore(segments.get(0).nextOffset())) {
        break;
      }
    }
    return true;
  }

  /**
   * Loads what {@link #find} needs for a range of offsets, and for the rest of its first segment.
   */
  void load(long from, long to) throws IOException {
    List<Segment> segments = state.segments.from(from);
    for (Segment segment : segments) {
      if (indexOf(segment).isCompleteBefore(Math.max(to, segments.get(0).nextOffset()))) {
        break;
      }
    }
  }

  private AbortedIndex indexOf(Segment segment) throws IOException {
    AbortedIndex index = segment.aborted().read();
    return index == null ? rebuild(segment) : index;
  }

  private AbortedIndex rebuild(Segment segment) throws IOException {
    state.recent.forgetBefore(segment.nextOffset());
    List<Segment> upToIt = new ArrayList<>(state.segments.snapshot());
    upToIt.removeIf(other -> other.baseOffset() > segment.baseOffset());

    AbortedIndex found =
        ProducerReplay.findAborted(
            state.storage,
            state.directory(),
            state.producerSnapshots().stream()
                .filter(offset -> offset <= segment.baseOffset())
                .toList(),
            upToIt,
            0);
    segment.aborted().cache(found);
    return found;
  }
}
