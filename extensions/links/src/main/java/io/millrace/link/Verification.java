package io.millrace.link;

import io.millrace.client.MillraceException;
import io.millrace.client.TopicPartition;
import io.millrace.client.cluster.ClusterView;
import io.millrace.client.network.Failures;
import io.millrace.concurrent.Clock;
import io.millrace.link.cluster.Cluster;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.TopicImage;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.VerifyMirrorRequest;
import io.millrace.protocol.message.VerifyMirrorResponse;
import io.millrace.protocol.record.CorruptRecordsException;
import io.millrace.protocol.record.Record;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.replication.mirror.MirrorSource.Bounds;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Compares a piece of a mirror with its source, as consumers get them. Each cluster compacts at its
 * own time, so a record of a compacted topic may be in only one; see {@link UnpairedRecords}.
 * Blocks.
 */
final class Verification {

  private static final int FETCH_BYTES = 1 << 20;
  private static final long PIECE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int MAX_EMPTY_FETCHES = 20;

  private final TopicPartition partition;
  private final boolean compacted;
  private final UnpairedRecords unpaired;
  private long from;
  private long next;
  private long end;
  private long equalRecords;

  private Verification(VerifyMirrorRequest request, boolean compacted) {
    this.partition = new TopicPartition(request.topic(), request.partition());
    this.compacted = compacted;
    this.unpaired = UnpairedRecords.decode(request.continuation());
    this.from = request.fromOffset();
    this.next = from;
    this.end = request.endOffset();
  }

  static VerifyMirrorResponse run(LinkRuntime runtime, VerifyMirrorRequest request) {
    TopicImage topic = runtime.image().topics().topic(request.topic());
    Mirror mirror =
        topic == null || topic.partition(request.partition()) == null
            ? null
            : runtime.image().links().mirrors().get(topic.id());
    if (mirror == null) {
      throw new IllegalArgumentException(
          request.topic() + "-" + request.partition() + " is not a mirror");
    }
    RunningLink link = runtime.links().get(mirror.link());
    if (link == null) {
      throw new MillraceException(ErrorCode.COORDINATOR_NOT_AVAILABLE, "the link is not running");
    }
    var piece = new Verification(request, runtime.local.compaction(request.topic()).enabled());
    String difference = piece.tryToCompare(link.source(), runtime.local, mirror);
    return VerifyMirrorResponse.builder()
        .fromOffset(piece.from)
        .nextOffset(piece.next)
        .endOffset(piece.end)
        .equalRecords(piece.equalRecords)
        .difference(difference)
        .continuation(piece.unpaired.encode())
        .build();
  }

  private @Nullable String tryToCompare(Cluster source, LocalCluster local, Mirror mirror) {
    try {
      return compare(new Reader(source), new Reader(local.client()), mirror, local.clock());
    } catch (MillraceException | CompletionException | CorruptRecordsException failure) {
      MillraceException reason = Failures.of(failure);
      if (reason.isRetriable() || reason.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
        // The client asks again, and then finds the new leader or log start.
        throw new MillraceException(
            ErrorCode.LEADER_NOT_AVAILABLE, Cluster.reason(failure), failure);
      }
      return "it cannot be compared: " + Cluster.reason(failure);
    }
  }

  private @Nullable String compare(Reader source, Reader copy, Mirror mirror, Clock clock) {
    if (!source.view.topicId(partition.topic()).equals(mirror.sourceTopicId())) {
      return "the source no longer shows the topic that was copied";
    }
    Bounds here = copy.cluster.bounds(partition).join();
    Bounds there = source.cluster.bounds(partition).join();
    boolean hasSwitched =
        !mirror.state().isBeforeSwitch() && partition.partition() < mirror.ends().size();
    end =
        Math.min(end, hasSwitched ? mirror.ends().get(partition.partition()).offset() : here.end());
    from = Math.min(end, Math.max(from, Math.max(here.start(), there.start())));
    // After a switch, each cluster replaces records that the other keeps.
    boolean pairsKeys = compacted && !hasSwitched;
    if (!pairsKeys || Math.max(from, there.start()) > unpaired.nextOffset()) {
      unpaired.clear(); // the records that could explain them are out of reach
    }
    next = from;
    if (there.end() < end) {
      return "the source ends at offset " + there.end() + ", and the mirror at " + end;
    }
    long began = clock.monotonicNanos();
    String difference = null;
    while (difference == null && next < end && clock.monotonicNanos() - began < PIECE_NANOS) {
      long start = next;
      RecordBatch original = source.batch(start);
      RecordBatch copied = copy.batch(start);
      difference = compareBatches(original, copied);
      if (pairsKeys) {
        unpaired.compare(original, copied, start, next);
      }
    }
    return difference != null || next < end || unpaired.isEmpty()
        ? difference
        : findUnexplained(source, clock);
  }

  /** Reads on in the source, because newer records may have replaced the unpaired ones. */
  private @Nullable String findUnexplained(Reader source, Clock clock) {
    long sourceEnd = source.cluster.bounds(partition).join().end();
    long began = clock.monotonicNanos();
    while (unpaired.nextOffset() < sourceEnd && !unpaired.isEmpty()) {
      if (clock.monotonicNanos() - began > PIECE_NANOS) {
        return null; // the next piece goes on
      }
      unpaired.explainBy(source.batch(unpaired.nextOffset()));
    }
    return unpaired.isEmpty()
        ? null
        : "only one of the clusters has the record at offset %d, which is the newest of its key"
            .formatted(unpaired.firstOffset().orElseThrow());
  }

  private @Nullable String compareBatches(RecordBatch original, RecordBatch copy) {
    RecordBatch first = original.lastOffset() <= copy.lastOffset() ? original : copy;
    RecordBatch second = original.lastOffset() <= copy.lastOffset() ? copy : original;
    boolean isAlone = second.baseOffset() > first.lastOffset() || second.recordCount() == 0;
    if (first.baseOffset() < end && (isAlone || first.recordCount() == 0)) {
      boolean lacksRecords = first.recordCount() > 0 || !isAlone;
      if (lacksRecords && !compacted) {
        return "only one of the clusters has the records at offset " + first.baseOffset();
      }
    } else if (first.baseOffset() < end && !haveSameRecords(original, copy)) {
      return "the records from offset "
          + first.baseOffset()
          + " to "
          + first.lastOffset()
          + " differ";
    }
    next = Math.min(end, first.nextOffset());
    return null;
  }

  private boolean haveSameRecords(RecordBatch original, RecordBatch copy) {
    if (original.baseOffset() != copy.baseOffset() || original.lastOffset() != copy.lastOffset()) {
      return false;
    }
    copy.setPartitionLeaderEpoch(original.partitionLeaderEpoch()); // each cluster has its own
    if (original.bytes().equals(copy.bytes())) {
      equalRecords += Math.min(original.recordCount(), original.nextOffset() - next);
      return true;
    }
    return compacted && haveSameSurvivors(original, copy);
  }

  private boolean haveSameSurvivors(RecordBatch original, RecordBatch copy) {
    Iterator<Record> copies = copy.records().iterator();
    Record other = copies.next();
    for (Record record : original.records()) {
      while (other.offset() < record.offset() && copies.hasNext()) {
        other = copies.next();
      }
      if (other.equals(record)) {
        equalRecords++;
      } else if (other.offset() == record.offset()) {
        return false;
      }
    }
    return true;
  }

  /** The batches of the partition in one cluster. */
  private final class Reader {
    private final Cluster cluster;
    private final ClusterView view;
    private Iterator<RecordBatch> fetched = Collections.emptyIterator();
    private @Nullable RecordBatch current;

    Reader(Cluster cluster) {
      this.cluster = cluster;
      this.view = cluster.view(List.of(partition.topic())).join();
    }

    /** The first one that reaches the offset. */
    RecordBatch batch(long offset) {
      int fetches = 0;
      while (current == null || current.lastOffset() < offset) {
        if (fetched.hasNext()) {
          current = fetched.next();
        } else if (fetches++ < MAX_EMPTY_FETCHES) {
          fetched = cluster.read(view, partition, offset, FETCH_BYTES).batches().iterator();
        } else {
          throw new MillraceException(
              ErrorCode.REQUEST_TIMED_OUT,
              "no records arrive for offset " + offset + " of " + partition);
        }
      }
      return current;
    }
  }
}
