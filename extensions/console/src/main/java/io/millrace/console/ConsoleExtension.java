package io.millrace.console;

import io.millrace.server.NodeContext;
import io.millrace.server.NodeExtension;
import io.millrace.server.NodeService;
import io.millrace.server.config.HttpConfig;

/** Adds the HTTP listener to a node, unless {@code http.listener} is off. */
public final class ConsoleExtension implements NodeExtension {
  @Override
  public NodeService create(NodeContext context) {
    HttpConfig config = HttpConfig.of(context.config());
    return config.address() == null ? new NodeService() {} : new ConsoleService(context, config);
  }
}
