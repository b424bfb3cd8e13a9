package io.millrace.bench.metadata;

import java.util.function.LongConsumer;

/** A store that tells a watcher of its changes. */
public interface WatchedStore extends Store {
  /** Passes on the new values of key 0, over a connection of its own. Call it after the start. */
  void watch(LongConsumer watcher) throws Exception;
}
