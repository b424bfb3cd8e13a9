package io.millrace.bench.growth;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/** Numbers records, and compares what was acknowledged with what was read. */
final class Receipts {
  private final BitSet acknowledged = new BitSet();
  private final BitSet aborted = new BitSet();
  private final BitSet read = new BitSet();
  private final BitSet lost = new BitSet();
  private final InstantSource clock;
  private Instant lastProgress;
  private Duration longestStall = Duration.ZERO;
  private int next;
  private int repeated;

  Receipts(InstantSource clock) {
    this.clock = clock;
    this.lastProgress = clock.instant();
  }

  /** The numbers of new records. Until they get an outcome, they may or may not be read. */
  List<Integer> issue(int count) {
    next += count;
    return IntStream.range(next - count, next).boxed().toList();
  }

  void acknowledge(int number) {
    acknowledged.set(number);
    endStall();
  }

  /** Call it when the writes end, so that a producer that has hung until then is noticed. */
  void endStall() {
    Instant now = clock.instant();
    Duration stall = Duration.between(lastProgress, now);
    longestStall = stall.compareTo(longestStall) > 0 ? stall : longestStall;
    lastProgress = now;
  }

  /** The longest time without an acknowledgement. */
  Duration longestStall() {
    return longestStall;
  }

  void abort(int number) {
    aborted.set(number);
  }

  void read(int number) {
    repeated += read.get(number) ? 1 : 0;
    read.set(number);
  }

  /** The record counts as missing, even if it was read earlier or is settled later. */
  void lose(int number) {
    lost.set(number);
  }

  /** Expects the record no longer: it was replaced, or read by a load that allows repeats. */
  void settle(int number) {
    read.set(number);
  }

  int acknowledged() {
    return acknowledged.cardinality();
  }

  long missing() {
    return acknowledged.stream().filter(number -> lost.get(number) || !read.get(number)).count();
  }

  /** Records that were read twice, or although they were aborted. */
  long surplus() {
    return repeated + aborted.stream().filter(read::get).count();
  }
}
