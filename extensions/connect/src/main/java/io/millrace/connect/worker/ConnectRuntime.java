package io.millrace.connect.worker;

import io.millrace.connect.api.ConnectorStatus;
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

  /** Changes only the status of a task, and does nothing for a connector. */
  void markRestarting(ConnectorStatus.Part part);

  /** See {@link #markRestarting}. */
  void markFailed(ConnectorStatus.Part part, String cause);

  /** Stops the tasks, which commit their offsets, and leaves the group. */
  void stop();
}
