package io.millrace.tools.acls;

import io.millrace.client.Admin;
import io.millrace.client.MillraceException;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;

/** Asks whether ACLs for groups of users can match in a cluster. */
final class GroupSupport {
  private GroupSupport() {}

  static boolean isOn(ClusterOptions cluster, Admin admin) {
    try {
      return cluster.await(admin.describeCaller()).usesGroups();
    } catch (MillraceException e) {
      if (e.error() == ErrorCode.UNSUPPORTED_VERSION) { // Kafka, or an early release
        return false;
      }
      throw e;
    }
  }
}
