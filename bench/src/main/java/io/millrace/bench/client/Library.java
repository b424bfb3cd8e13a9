package io.millrace.bench.client;

import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client library. Settings have Kafka's names. */
public interface Library {
  String name();

  Writer writer(Map<String, Object> settings, String topic, Consumer<Exception> onFailure);

  /** Reads all partitions of the topic from their beginning, without a group. */
  Reader reader(Map<String, Object> settings, String topic, int partitions);

  /** A producer. */
  interface Writer extends AutoCloseable {
    void send(byte @Nullable [] key, byte[] value);

    /** Runs the action when the record is acknowledged or has failed. */
    void send(byte @Nullable [] key, byte[] value, Runnable onAnswer);

    void flush();

    @Override
    void close();
  }

  /** A consumer. */
  interface Reader extends AutoCloseable {
    /** Polls once, and returns the total size of the values in bytes. */
    long poll();

    @Override
    void close();
  }
}
