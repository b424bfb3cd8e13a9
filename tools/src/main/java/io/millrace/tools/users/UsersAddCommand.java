package io.millrace.tools.users;

import io.millrace.client.Admin;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace users add}. */
@Command(
    name = "add",
    aliases = {"create"},
    description = {
      "Adds a user, by default with a random password.",
      "",
      "The password works with SCRAM-SHA-256, SCRAM-SHA-512 and PLAIN."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace users add alice",
      "  millrace users add alice --ask",
      "  millrace users add billing --password-file /run/secrets/billing"
    })
final class UsersAddCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private PasswordOptions password;

  @Parameters(paramLabel = "NAME", description = "The user's name.")
  private String name = "";

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      if (UsersCommand.exists(cluster, admin, name)) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "user " + name + " already exists",
            "To change the password: millrace users password " + name);
      }
      cluster.await(admin.setPassword(name, password.read()));
      password.report(console, "Added user " + name + ".", Map.of("user", name));
      console.hint("A new user has no permissions. To grant some, see: millrace acls --help");
      return ExitCode.OK;
    }
  }
}
