package io.millrace.tools.users;

import io.millrace.client.Admin;
import io.millrace.client.UserDescription;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.output.Table;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace users list}. */
@Command(
    name = "list",
    aliases = {"ls"},
    description = {"Lists the users who have a password in the cluster."},
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace users list"})
final class UsersListCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      Table table = new Table("USER", "MECHANISMS");
      for (UserDescription user : cluster.await(admin.listUsers())) {
        if (console.json()) {
          console.printJson(
              new TreeMap<>(Map.of("user", user.name(), "iterations", user.iterations())));
        } else {
          table.row(user.name(), String.join(", ", user.iterations().keySet()));
        }
      }
      if (table.isEmpty()) {
        console.say("No users. To add one: millrace users add NAME");
      } else {
        console.print(table);
      }
      return ExitCode.OK;
    }
  }
}
