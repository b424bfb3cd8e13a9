package io.millrace.client;

/**
 * Sees each record of a {@link Consumer} or a {@link Queue} right after its deserializers, on their
 * thread. For a queue, it must be thread-safe.
 */
@FunctionalInterface
public interface ConsumerInterceptor<K, V> {

  /**
   * Returns the record for the application, with the same topic, partition and offset. An exception
   * has the same effect as one from a {@link Deserializer}, so the record is not skipped.
   */
  ConsumerRecord<K, V> onConsume(ConsumerRecord<K, V> record);
}
