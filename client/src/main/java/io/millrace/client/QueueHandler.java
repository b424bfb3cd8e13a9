package io.millrace.client;

/** Handles the messages of a {@link Queue}, on up to {@link QueueBuilder#concurrency} threads. */
@FunctionalInterface
public interface QueueHandler<K, V> {

  /**
   * Handles a message, which is accepted when this method returns.
   *
   * @throws Exception to release the message for another attempt
   */
  void handle(QueueMessage<K, V> message) throws Exception;

  /** A handler that decides what happens to each message. */
  @FunctionalInterface
  interface WithOutcome<K, V> {

    /**
     * Handles a message.
     *
     * @throws Exception to release the message for another attempt
     */
    Outcome handle(QueueMessage<K, V> message) throws Exception;
  }
}
