package io.millrace.client;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts a key or a value to bytes. Runs on the threads that call {@link Producer#send}, so it
 * must be thread-safe. Not called for null, which stays null.
 */
@FunctionalInterface
public interface Serializer<T> {

  /** Returns a new array, which the producer keeps until the record is sent. */
  byte @Nullable [] serialize(String topic, T data);

  /** A serializer that reads or writes headers, such as the id of a schema. */
  @FunctionalInterface
  interface WithHeaders<T> extends Serializer<T> {

    /**
     * Returns a new array.
     *
     * @param headers those of the record; changes to this list are sent
     */
    byte @Nullable [] serialize(String topic, List<RecordHeader> headers, T data);

    @Override
    default byte @Nullable [] serialize(String topic, T data) {
      return serialize(topic, new ArrayList<>(), data);
    }
  }
}
