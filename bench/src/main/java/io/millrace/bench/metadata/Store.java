package io.millrace.bench.metadata;

import java.util.function.LongConsumer;

/** A three-node cluster that stores numbers under {@link #KEYS} keys, together with its client. */
public interface Store extends AutoCloseable {
  int KEYS = 16;

  /**
   * Starts the nodes, and waits until they accept writes.
   *
   * @param watcher gets the new values of key 0, over a connection of its own
   */
  void start(LongConsumer watcher) throws Exception;

  /** Returns when the value is durable. Any thread. */
  void write(int key, long value) throws Exception;

  @Override
  void close();
}
