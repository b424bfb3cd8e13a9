package io.millrace.metadata.controller;

import io.millrace.metadata.image.Endpoint;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Finds out whether the process of a broker has ended. See docs/design/controller.md. */
@FunctionalInterface
public interface PortProbe {

  /** Never reports a broker as dead. */
  PortProbe NONE = endpoints -> CompletableFuture.completedFuture(false);

  /**
   * Tries to connect to a broker. Does not block.
   *
   * @return completes on any thread: true if all endpoints refuse the connection, false if one
   *     accepts it or cannot be reached
   */
  CompletableFuture<Boolean> allRefuse(List<Endpoint> endpoints);
}
