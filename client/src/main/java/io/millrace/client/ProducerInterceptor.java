package io.millrace.client;

import java.util.concurrent.CompletionStage;

/**
 * Sees each record before it is serialized, for example to add the header of a trace. Runs on the
 * threads that call {@link Producer#send}, so it must be thread-safe.
 */
@FunctionalInterface
public interface ProducerInterceptor<K, V> {

  /**
   * Returns the record to send. If this throws, nothing is sent and the record's future fails.
   *
   * @param result completes when the record is acknowledged or has failed, before its callback.
   *     Actions on it must not block
   */
  ProducerRecord<K, V> onSend(ProducerRecord<K, V> record, CompletionStage<RecordMetadata> result);
}
