package io.millrace.tools.records;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.TopicPartition;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds where the last records of each partition begin. Transaction markers, aborted records and
 * compaction leave gaps in the offsets, so the records are counted, in growing windows from the
 * end.
 */
final class LastRecords {
  private static final Duration POLL = Duration.ofMillis(50);
  private static final int GROWTH = 8;

  /** A window takes one bit for each offset. */
  private static final int MAX_WINDOW = 1 << 22;

  /** The offsets of one partition that are being counted. */
  private static final class Window {
    private final long logStart;
    private final BitSet records = new BitSet();
    private long missing;
    private long from;
    private long to;

    Window(long logStart, long end, long wanted) {
      this.logStart = logStart;
      this.missing = wanted;
      this.from = end;
      this.to = end;
    }

    void add(long offset) {
      if (offset >= from && offset < to) {
        records.set((int) (offset - from));
      }
    }

    /** Moves to earlier offsets. Returns false once {@code from} is the result. */
    boolean moveBack() {
      missing -= records.cardinality();
      if (missing <= 0) {
        from += records.stream().skip(-missing).findFirst().orElse(0);
        return false;
      }
      if (from - logStart <= missing) {
        from = logStart;
        return false;
      }
      long size = Math.min(MAX_WINDOW, Math.max(missing, (to - from) * GROWTH));
      to = from;
      from = Math.max(logStart, to - size);
      records.clear();
      return true;
    }
  }

  private LastRecords() {}

  /** Positions the consumer before the last {@code count} records between each start and end. */
  static void seek(
      Consumer<byte[], byte[]> consumer,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends,
      long count,
      Duration timeout) {
    Map<TopicPartition, Window> open = new HashMap<>();
    ends.forEach(
        (partition, end) -> {
          open.put(partition, new Window(starts.getOrDefault(partition, 0L), end, count));
          consumer.seek(partition, end);
        });
    long progressNanos = System.nanoTime();
    while (true) {
      boolean hasMoved = moveFinishedWindows(consumer, open);
      if (open.isEmpty()) {
        break;
      }
      var records = consumer.poll(POLL);
      for (ConsumerRecord<byte[], byte[]> record : records) {
        Objects.requireNonNull(open.get(record.topicPartition())).add(record.offset());
      }
      if (hasMoved || !records.isEmpty()) {
        progressNanos = System.nanoTime();
      } else if (System.nanoTime() - progressNanos > timeout.toNanos()) {
        throw new CommandFailure(
            ExitCode.UNREACHABLE,
            "cannot read the last records of "
                + open.keySet()
                + " within "
                + timeout.toMillis()
                + " ms",
            "Check the cluster, or raise --timeout-ms.");
      }
    }
    consumer.resume(ends.keySet());
  }

  private static boolean moveFinishedWindows(
      Consumer<byte[], byte[]> consumer, Map<TopicPartition, Window> open) {
    boolean hasMoved = false;
    for (var entries = open.entrySet().iterator(); entries.hasNext(); ) {
      var entry = entries.next();
      TopicPartition partition = entry.getKey();
      Window window = entry.getValue();
      if (consumer.position(partition) >= window.to) {
        if (!window.moveBack()) {
          consumer.pause(List.of(partition));
          entries.remove();
        }
        consumer.seek(partition, window.from);
        hasMoved = true;
      }
    }
    return hasMoved;
  }
}
