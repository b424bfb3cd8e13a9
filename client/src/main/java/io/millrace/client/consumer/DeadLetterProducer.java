package io.millrace.client.consumer;

import io.millrace.client.Acks;
import io.millrace.client.ClientConfig;
import io.millrace.client.CompressionType;
import io.millrace.client.Partitioners;
import io.millrace.client.Producer;
import io.millrace.client.ProducerBuilder;
import io.millrace.client.ProducerConfig;
import io.millrace.client.ProducerRecord;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends a consumer's dead letters. The producer starts with the first letter. Thread-safe. */
class DeadLetterProducer {
  /** This limit is high, so that only the topic's own limit can refuse a dead letter. */
  private static final int MAX_LETTER_BYTES = 64 << 20;

  /** How long a letter waits for its topic. Short, because a close or a rebalance waits too. */
  private static final Duration METADATA_WAIT = Duration.ofSeconds(2);

  private final ClientConfig client;
  private @Nullable Producer<byte[], byte[]> producer;
  private boolean isClosed;

  DeadLetterProducer(ClientConfig client) {
    this.client = client;
  }

  /** Never waits. Completes when all in-sync replicas have the letter. */
  synchronized CompletableFuture<?> send(ProducerRecord<byte[], byte[]> letter) {
    if (isClosed) {
      return CompletableFuture.failedFuture(ReadGate.closedFailure());
    }
    if (producer == null) {
      producer = ProducerBuilder.start(config());
    }
    return producer.trySend(letter);
  }

  /**
   * Dead letters are compressed, because the original record may have fit into its topic only in a
   * compressed batch.
   */
  private ProducerConfig config() {
    return new ProducerConfig(
        client,
        Acks.ALL,
        /* idempotence= */ true,
        /* linger= */ Duration.ZERO,
        /* batchSize= */ 16 << 10,
        CompressionType.GZIP,
        /* bufferMemory= */ 2L * MAX_LETTER_BYTES,
        METADATA_WAIT,
        /* deliveryTimeout= */ client.requestTimeout().multipliedBy(2),
        MAX_LETTER_BYTES,
        /* maxInFlight= */ 5,
        Partitioners.keyHash());
  }

  /** Fails the letters that are under way. Their records are not committed. */
  void close() {
    Producer<byte[], byte[]> started;
    synchronized (this) {
      isClosed = true;
      started = producer;
    }
    if (started != null) {
      started.close(Duration.ZERO);
    }
  }
}
