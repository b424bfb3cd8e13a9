package io.millrace.server.coordinator.share;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.Header;
import io.millrace.protocol.record.MemoryRecords;
import io.millrace.protocol.record.Record;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.server.coordinator.share.partition.ShareMetric;
import io.millrace.server.coordinator.share.partition.SharePartition;
import io.millrace.server.coordinator.share.state.Attempts;
import io.millrace.server.coordinator.share.state.OffsetRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes the dead letters of a share partition (KIP-1191), one batch at a time. A record is settled
 * only after its letter is committed, so a crash can repeat a letter but not lose it. A rejected
 * letter is retried indefinitely and does not block the others.
 */
@ConfinedTo("the group's loop")
final class DeadLetterWriter {
  private static final String HEADER_PREFIX = "__dlq.errors.";
  private static final int MAX_LETTERS = 256;
  private static final int MAX_COPIED_BYTES = 256 << 10;
  private static final long RETRY_MS = 250;

  /** Each attempt decompresses and compresses a large record again. */
  private static final long LARGE_RETRY_MS = 5_000;

  private final LocalGroup group;
  private final PartitionHost host;
  private final RunningPartition running;
  private final SharePartition partition;
  private boolean busy;
  private boolean large;
  private long nextOffset;
  private int batchSize = MAX_LETTERS;
  private String problem = "";

  DeadLetterWriter(
      LocalGroup group, PartitionHost host, RunningPartition running, SharePartition partition) {
    this.group = group;
    this.host = host;
    this.running = running;
    this.partition = partition;
  }

  /**
   * The reason for the last write failure, as long as dead letters are pending; otherwise empty.
   */
  String problem() {
    return problem;
  }

  /** Starts the next write, unless one is in progress. */
  void proceed() {
    if (busy || !host.log().isLed()) {
      return;
    }
    NavigableMap<Long, Attempts> owed = partition.owedDeadLetters(nextOffset, batchSize);
    String topic = partition.rules().group().deadLetters().topic();
    if (owed.isEmpty()) {
      problem = "";
    } else if (topic.isEmpty()) {
      owed.forEach(partition::onDeadLetterWritten);
    } else {
      busy = true;
      large = false;
      originals(owed)
          .thenCompose(originals -> letters(owed, originals))
          .thenCompose(
              letters ->
                  group.context().deadLetters().write(topic, host.key().partition(), letters))
          .whenComplete((done, failure) -> group.execute(() -> onWritten(topic, owed, failure)));
    }
  }

  /** Reads the records to copy, and removes those from the batch that do not fit. */
  private CompletableFuture<Map<Long, Record>> originals(NavigableMap<Long, Attempts> owed) {
    List<OffsetRange> offsets = new ArrayList<>();
    if (partition.rules().group().deadLetters().copyRecords()) {
      owed.tailMap(host.log().readable(false).from())
          .keySet()
          .forEach(offset -> OffsetRange.append(offsets, offset, offset + 1));
    }
    return running
        .reader()
        .select(offsets, MAX_COPIED_BYTES, true)
        .thenApply(
            selection -> {
              NavigableMap<Long, Record> originals = unpack(selection.records());
              if (!originals.isEmpty()) {
                owed.tailMap(originals.lastKey(), false).clear();
              }
              return originals;
            });
  }

  /** The first record, and as many more as fit into {@link #MAX_COPIED_BYTES} uncompressed. */
  private static NavigableMap<Long, Record> unpack(MemoryRecords selected) {
    NavigableMap<Long, Record> records = new TreeMap<>();
    long bytes = 0;
    for (RecordBatch batch : selected.batches()) {
      for (Record record : batch.records()) {
        bytes += sizeOf(record);
        if (bytes > MAX_COPIED_BYTES && !records.isEmpty()) {
          return records;
        }
        records.put(record.offset(), record);
      }
    }
    return records;
  }

  private static long sizeOf(Record record) {
    long bytes = sizeOf(record.key()) + sizeOf(record.value());
    for (Header header : record.headers()) {
      bytes += header.key().length() + sizeOf(header.value());
    }
    return bytes;
  }

  private static long sizeOf(@Nullable ByteBuffer bytes) {
    return bytes == null ? 0 : bytes.remaining();
  }

  /** Completes on the loop. */
  private CompletableFuture<MemoryRecords> letters(
      Map<Long, Attempts> owed, Map<Long, Record> originals) {
    large = originals.values().stream().anyMatch(record -> sizeOf(record) > MAX_COPIED_BYTES);
    if (!large) {
      return CompletableFuture.completedFuture(build(owed, originals, Compression.NONE));
    }
    // A large record may have fit into its topic only because it was compressed. Compressing it
    // takes too long for the loop, which all groups share.
    return CompletableFuture.supplyAsync(
            () -> build(owed, originals, Compression.GZIP), host.log().readers())
        .thenApplyAsync(letters -> letters, group::execute);
  }

  /** Any thread. */
  private MemoryRecords build(
      Map<Long, Attempts> owed, Map<Long, Record> originals, Compression compression) {
    RecordBatchBuilder batch =
        new RecordBatchBuilder(compression, Compression.DEFAULT_LEVEL, Integer.MAX_VALUE);
    long now = group.context().clock().wallMillis();
    owed.forEach(
        (offset, attempts) -> {
          Record original =
              originals.getOrDefault(offset, new Record(offset, now, null, null, List.of()));
          List<Header> headers = new ArrayList<>(original.headers());
          headers.removeIf(header -> header.key().startsWith(HEADER_PREFIX));
          headers.add(header("topic", host.log().topic()));
          headers.add(header("topic.id", host.key().topicId()));
          headers.add(header("partition", host.key().partition()));
          headers.add(header("offset", offset));
          headers.add(header("group", host.key().groupId()));
          headers.add(header("delivery.count", attempts.count()));
          headers.add(
              header(
                  "message",
                  attempts.fate() == Attempts.Fate.REJECTED
                      ? "rejected by the receiver"
                      : "delivery count limit reached"));
          batch.append(now, original.key(), original.value(), headers);
        });
    return batch.build();
  }

  private static Header header(String name, Object value) {
    return Header.of(HEADER_PREFIX + name, value.toString());
  }

  private void onWritten(
      String topic, NavigableMap<Long, Attempts> owed, @Nullable Throwable failure) {
    if (running.isStopped()) {
      return;
    }
    if (failure == null) {
      group.context().metrics().add(ShareMetric.DEAD_LETTERS_WRITTEN, owed.size());
      owed.forEach(partition::onDeadLetterWritten);
      batchSize = Math.min(MAX_LETTERS, 2 * batchSize);
      resume();
      return;
    }
    group.context().metrics().add(ShareMetric.DEAD_LETTER_FAILURES, 1);
    problem =
        "cannot write dead letters to "
            + topic
            + ": "
            + Objects.requireNonNullElse(failure.getCause(), failure).getMessage();
    if (owed.size() == 1) {
      nextOffset = owed.firstKey() + 1;
    }
    batchSize = 1;
    group.schedule(this::resume, large ? LARGE_RETRY_MS : RETRY_MS);
  }

  private void resume() {
    busy = false;
    running.touch();
  }
}
