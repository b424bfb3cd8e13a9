package io.millrace.server.coordinator.transaction;

import io.millrace.server.coordinator.RecordBytes;
import io.millrace.server.coordinator.RecordCodec;
import io.millrace.server.coordinator.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Encodes records exactly as Kafka does in {@code __transaction_state}. A key is its type in 16
 * bits and the transactional id, a value its version in 16 bits and its fields. Records of unknown
 * types are ignored.
 */
public final class TransactionRecordCodec implements RecordCodec<TransactionRecord> {
  private static final short TRANSACTION = 0;
  private static final short VERSION = 1;
  private static final short FLEXIBLE_SINCE = 1;

  private static final int PREVIOUS_ID = 0;
  private static final int NEXT_ID = 1;
  private static final int PROTOCOL = 2;

  @Override
  public StoredRecord encode(TransactionRecord record) {
    RecordBytes key =
        new RecordBytes().putShort(TRANSACTION).putString(record.transactionalId(), false);
    TransactionValue value = record.value();
    return new StoredRecord(key.done(), value == null ? null : encode(value).done());
  }

  private static RecordBytes encode(TransactionValue value) {
    RecordBytes out =
        new RecordBytes()
            .putShort(VERSION)
            .putLong(value.producerId())
            .putShort(value.epoch())
            .putInt(value.timeoutMs())
            .putByte(value.state().code());
    if (value.state() == TransactionState.EMPTY) {
      out.putVarint(0); // null, as in Kafka
    } else {
      out.putCompactList(
          new ArrayList<>(byTopic(value.partitions()).entrySet()),
          (to, topic) ->
              to.putString(topic.getKey(), true)
                  .putCompactList(topic.getValue(), RecordBytes::putInt)
                  .putVarint(0));
    }
    out.putLong(value.updatedMs()).putLong(value.startedMs());
    boolean hasPrevious = value.previousProducerId() != Producer.NO_ID;
    boolean hasNext = value.nextProducerId() != Producer.NO_ID;
    boolean hasProtocol = value.protocol() != 0;
    out.putVarint((hasPrevious ? 1 : 0) + (hasNext ? 1 : 0) + (hasProtocol ? 1 : 0));
    if (hasPrevious) {
      out.putVarint(PREVIOUS_ID).putVarint(Long.BYTES).putLong(value.previousProducerId());
    }
    if (hasNext) {
      out.putVarint(NEXT_ID).putVarint(Long.BYTES).putLong(value.nextProducerId());
    }
    if (hasProtocol) {
      out.putVarint(PROTOCOL).putVarint(Short.BYTES).putShort(value.protocol());
    }
    return out;
  }

  private static Map<String, List<Integer>> byTopic(SortedSet<TopicPartition> partitions) {
    Map<String, List<Integer>> topics = new TreeMap<>();
    for (TopicPartition one : partitions) {
      topics.computeIfAbsent(one.topic(), topic -> new ArrayList<>()).add(one.partition());
    }
    return topics;
  }

  @Override
  public @Nullable TransactionRecord decode(StoredRecord stored) {
    RecordBytes key = new RecordBytes(stored.key());
    if (key.readShort() != TRANSACTION) {
      return null;
    }
    String id = key.readString(false);
    return new TransactionRecord(
        id, stored.value() == null ? null : decode(new RecordBytes(stored.value())));
  }

  private static TransactionValue decode(RecordBytes in) {
    boolean flexible = in.readShort() >= FLEXIBLE_SINCE;
    long producerId = in.readLong();
    short epoch = in.readShort();
    int timeoutMs = in.readInt();
    TransactionState state = TransactionState.forCode(in.readByte());
    SortedSet<TopicPartition> partitions = new TreeSet<>();
    in.readList(
        flexible,
        from -> {
          String topic = from.readString(flexible);
          from.readList(flexible, RecordBytes::readInt)
              .forEach(partition -> partitions.add(new TopicPartition(topic, partition)));
          if (flexible) {
            from.skipTags();
          }
          return true;
        });
    long updatedMs = in.readLong();
    long startedMs = in.readLong();
    long[] ids = {Producer.NO_ID, Producer.NO_ID};
    short[] protocol = {0};
    if (flexible) {
      in.readTags(
          (tag, field) -> {
            if (tag == PREVIOUS_ID || tag == NEXT_ID) {
              ids[tag] = field.readLong();
            } else if (tag == PROTOCOL) {
              protocol[0] = field.readShort();
            }
          });
    }
    return new TransactionValue(
        producerId,
        epoch,
        timeoutMs,
        state,
        partitions,
        updatedMs,
        startedMs,
        ids[0],
        ids[1],
        protocol[0]);
  }
}
