package io.millrace.client.consumer;

import io.millrace.client.ConsumerConfig;

/**
 * The limits of a consumer's other buffers, which follow from {@code fetch.buffer.memory}. That
 * setting counts batches as they were fetched, and a batch can expand a thousandfold. Pure.
 */
final class ConsumerMemory {
  private ConsumerMemory() {}

  /** The size of a response, if this many brokers can answer at once. */
  static int responseBytes(ConsumerConfig config, int brokers) {
    long share = Math.max(1, config.fetchBufferMemory() / 2 / brokers);
    // A broker would wait in vain for more bytes than the response may have.
    return (int) Math.min(config.fetchMaxBytes(), Math.max(share, 2L * config.fetchMinBytes()));
  }

  /** For the decompressed batches of all partitions except the one that is being read. */
  static long decompressedBytes(ConsumerConfig config) {
    return config.fetchBufferMemory() / 2;
  }

  /** For the records of one poll, or those that are queued for handlers. */
  static long decodedBytes(ConsumerConfig config) {
    return config.fetchBufferMemory() / 4;
  }
}
