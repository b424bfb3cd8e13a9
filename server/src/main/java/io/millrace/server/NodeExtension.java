package io.millrace.server;

import java.util.ServiceLoader;

/** Adds a service to a node. Implementations are found with {@link ServiceLoader}. */
public interface NodeExtension {
  /**
   * The service starts before the node joins its cluster, so that it can answer probes meanwhile.
   */
  NodeService create(NodeContext context);
}
