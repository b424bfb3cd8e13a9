package io.millrace.tools.acls;

import io.millrace.protocol.acl.AclPermission;
import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.acl.ResourcePattern;
import io.millrace.tools.cli.NoEffect;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The parts of an ACL besides user, resource and operation. */
@NoEffect(
    of = "--prefixed",
    without = {"--topic", "--group", "--transactional-id", "--delegation-token", "--token-owner"})
final class RuleOptions {
  @Option(names = "--prefixed", description = "Treat resource names as prefixes.")
  private boolean prefixed;

  @Option(names = "--deny", description = "Deny rules instead of allow rules.")
  private boolean deny;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description =
          "The client's IP address, or a range like 10.0.0.0/8. Repeatable. Default: any.")
  private List<String> hosts = new ArrayList<>();

  ResourcePattern pattern(Resource resource) {
    return prefixed && !resource.equals(Resource.CLUSTER)
        ? resource.prefixed()
        : resource.literal();
  }

  AclPermission permission() {
    return deny ? AclPermission.DENY : AclPermission.ALLOW;
  }

  List<String> hosts() {
    return hosts;
  }
}
