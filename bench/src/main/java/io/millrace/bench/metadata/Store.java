package io.millrace.bench.metadata;

/**
 * A three-node cluster that stores numbers under {@link #KEYS} keys, together with as many clients.
 */
public interface Store extends AutoCloseable {
  int KEYS = 16;

  /** Starts the nodes, and waits until they accept writes. */
  void start() throws Exception;

  /** Returns when the value is stored. Each client has its own connections. Any thread. */
  void write(int client, int key, long value) throws Exception;

  @Override
  void close();
}
