package io.millrace.connect.worker;

import java.io.IOException;

/** Apache's runtime, as the rest of the worker sees it. */
public interface ConnectRuntime {
  /** Announces this worker to the others. Called once, first. */
  void join(WorkerSettings settings, Keyring keyring, KnownSecrets secrets)
      throws IOException, InterruptedException;

  /** Loads the plugins and starts Kafka Connect. It can be started again after a stop. */
  void start() throws IOException;

  /** Gives the keys for passwords to workers that have joined since the last call. */
  void shareKeys();

  /** Stops the tasks, which commit their offsets, and leaves the group. */
  void stop();
}
