package io.millrace.client.queue;

import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.Record;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.protocol.record.StoredHeaders;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait for a handler. They stay in their batches as fetched, and only the first
 * batch is decompressed, so their memory does not depend on how well they are compressed.
 *
 * <p>Any thread.
 */
final class WaitingMessages {
  /** The limit for the waiting batches, and also for the responses of all brokers together. */
  static final int MAX_BYTES = 16 << 20;

  record Message(Delivery delivery, Record content) {}

  private final ArrayDeque<Delivery> deliveries = new ArrayDeque<>();
  private long bytes;
  private @Nullable Delivery lastRead;
  private Iterator<Record> unread = Collections.emptyIterator();

  /** The messages of a batch must be added together, and in their order. */
  synchronized void addAll(List<Delivery> more) {
    more.forEach(this::add);
  }

  private void add(Delivery delivery) {
    if (!isIn(delivery.batch(), deliveries.peekLast())) {
      bytes += delivery.batch().sizeInBytes();
    }
    deliveries.add(delivery);
  }

  /** Removes the first message if it passes the test; otherwise null. */
  synchronized @Nullable Message takeIf(Predicate<Delivery> test) {
    Delivery first = deliveries.peek();
    return first != null && test.test(first) ? new Message(first, read(remove())) : null;
  }

  /** Removes messages up to the first one that passes the test, and returns that one or null. */
  synchronized @Nullable Message takeFirst(Predicate<Delivery> test) {
    while (!deliveries.isEmpty()) {
      Delivery first = remove();
      if (test.test(first)) {
        return new Message(first, read(first));
      }
    }
    return null;
  }

  /** The newest spare message, or null. */
  synchronized @Nullable Delivery lastSpare() {
    return deliveries.reversed().stream().filter(Delivery::isSpare).findFirst().orElse(null);
  }

  @SuppressWarnings("ReferenceEquality") // a message that went back can come again
  synchronized boolean contains(Delivery delivery) {
    return deliveries.stream().anyMatch(one -> one == delivery);
  }

  synchronized List<Delivery> removeSpare() {
    List<Delivery> all = List.copyOf(deliveries);
    deliveries.clear();
    bytes = 0;
    forgetBatch();
    all.stream().filter(delivery -> !delivery.isSpare()).forEach(this::add);
    return all.stream().filter(Delivery::isSpare).toList();
  }

  synchronized int size() {
    return deliveries.size();
  }

  synchronized boolean isFull() {
    return bytes >= MAX_BYTES;
  }

  private Delivery remove() {
    Delivery delivery = deliveries.remove();
    if (!isIn(delivery.batch(), deliveries.peek())) {
      bytes -= delivery.batch().sizeInBytes();
    }
    return delivery;
  }

  /** The content of the message that was removed last. */
  private Record read(Delivery delivery) {
    if (!isIn(delivery.batch(), lastRead)) {
      unread = delivery.batch().records().iterator();
    }
    lastRead = delivery;
    Record record = unread.next();
    while (record.offset() != delivery.offset()) {
      record = unread.next();
    }
    if (!isIn(delivery.batch(), deliveries.peek())) {
      forgetBatch();
    }
    // With a view, each running handler could keep another decompressed batch in memory.
    return delivery.batch().compression() == Compression.NONE ? record : copyOf(record);
  }

  private void forgetBatch() {
    lastRead = null;
    unread = Collections.emptyIterator();
  }

  private static boolean isIn(RecordBatch batch, @Nullable Delivery delivery) {
    return delivery != null && delivery.batch() == batch;
  }

  private static Record copyOf(Record record) {
    return new Record(
        record.offset(),
        record.timestamp(),
        copyOf(record.key()),
        copyOf(record.value()),
        record.headers() instanceof StoredHeaders view ? view.copy() : record.headers());
  }

  private static @Nullable ByteBuffer copyOf(@Nullable ByteBuffer view) {
    return view == null ? null : ByteBuffer.allocate(view.remaining()).put(view.duplicate()).flip();
  }
}
