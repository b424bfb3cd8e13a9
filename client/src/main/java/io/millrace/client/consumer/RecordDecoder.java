package io.millrace.client.consumer;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.Deserializer;
import io.millrace.client.RecordHeader;
import io.millrace.client.RecordReadException;
import io.millrace.client.TopicPartition;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.record.Header;
import io.millrace.protocol.record.Record;
import io.millrace.protocol.record.RecordBatch;
import io.millrace.protocol.record.RecordIterator;
import io.millrace.protocol.record.TimestampType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns the records of a batch into those that the application sees. */
public record RecordDecoder<K, V>(Deserializer<K> keys, Deserializer<V> values) {

  /**
   * Copies and deserializes a record of this batch.
   *
   * @throws RecordReadException if a deserializer fails
   */
  public ConsumerRecord<K, V> decode(TopicPartition partition, RecordBatch batch, Record record) {
    return decode(
        partition,
        batch,
        record.offset(),
        record.timestamp(),
        bytes(record.key()),
        bytes(record.value()),
        record.headers());
  }

  /** Decodes the iterator's current record. */
  ConsumerRecord<K, V> decode(TopicPartition partition, RecordBatch batch, RecordIterator at) {
    return decode(
        partition, batch, at.offset(), at.timestamp(), at.copyKey(), at.copyValue(), at.headers());
  }

  private ConsumerRecord<K, V> decode(
      TopicPartition partition,
      RecordBatch batch,
      long offset,
      long timestamp,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers) {
    return new ConsumerRecord<>(
        partition.topic(),
        partition.partition(),
        offset,
        batch.partitionLeaderEpoch(),
        timestamp,
        batch.timestampType() == TimestampType.LOG_APPEND_TIME,
        key == null ? -1 : key.length,
        value == null ? -1 : value.length,
        deserialize(keys, partition, offset, key, "key"),
        deserialize(values, partition, offset, value, "value"),
        headers.isEmpty() ? List.of() : copy(headers));
  }

  private static List<RecordHeader> copy(List<Header> headers) {
    List<RecordHeader> copies = new ArrayList<>(headers.size());
    for (Header header : headers) {
      copies.add(new RecordHeader(header.key(), bytes(header.value())));
    }
    return List.copyOf(copies);
  }

  private static <T> @Nullable T deserialize(
      Deserializer<T> deserializer,
      TopicPartition partition,
      long offset,
      byte @Nullable [] data,
      String what) {
    if (data == null) {
      return null;
    }
    try { // deserializers in Kotlin or Scala can throw checked exceptions
      return deserializer.deserialize(partition.topic(), data);
    } catch (Exception refused) {
      throw new RecordReadException(
          ErrorCode.INVALID_RECORD,
          partition,
          offset,
          "the deserializer failed for the " + what + ": " + refused.getMessage(),
          refused);
    }
  }

  private static byte @Nullable [] bytes(@Nullable ByteBuffer view) {
    if (view == null) {
      return null;
    }
    byte[] copy = new byte[view.remaining()];
    view.get(view.position(), copy);
    return copy;
  }
}
