package io.millrace.server.handler;

import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import io.millrace.server.network.RequestContext;

/**
 * The operations that a client may perform on a resource, as a bit field of operation codes
 * (KIP-430).
 */
public final class AuthorizedOperations {
  /** The client did not ask. */
  public static final int NOT_ASKED = Integer.MIN_VALUE;

  private AuthorizedOperations() {}

  /** None if the client may not describe the resource. */
  public static int of(RequestContext context, Resource resource) {
    int bits = 0;
    for (AclOperation operation : resource.type().operations()) {
      if (context.permissions().allows(operation, resource)) {
        bits |= 1 << operation.code();
      }
    }
    return (bits & (1 << AclOperation.DESCRIBE.code())) == 0 ? 0 : bits;
  }
}
