package io.millrace.tools.acls;

import io.millrace.client.Admin;
import io.millrace.protocol.acl.Acl;
import io.millrace.protocol.acl.AclFilter;
import io.millrace.protocol.acl.Principal;
import io.millrace.protocol.acl.Resource;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace acls list}. */
@Command(
    name = "list",
    aliases = "ls",
    description = "Shows all ACLs, or those that apply to a user or a resource.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace acls list",
      "  millrace acls list --user shop        includes the rules for everyone",
      "  millrace acls list --topic orders     includes the rules for its prefixes and for '*'"
    })
final class AclsListCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private SubjectOptions subjects;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      List<Acl> all = cluster.await(admin.describeAcls(AclFilter.ALL));
      List<Acl> shown = all.stream().filter(this::applies).toList();
      AclText.print(console, shown);
      if (shown.isEmpty()) {
        console.say(
            all.isEmpty()
                ? "No ACLs. To add some: millrace acls add --help"
                : ("No ACL applies. " + subjects.guess(all)).strip());
      }
      return ExitCode.OK;
    }
  }

  private boolean applies(Acl acl) {

    List<Resource> resources = subjects.resources();
    return (subjects.selects(acl.principal()) || acl.principal().equals(Principal.EVERYONE))
        && (resources.isEmpty()
            || resources.stream().anyMatch(one -> AclFilter.applyingTo(one).matches(acl)));
  }
}
