package io.millrace.tools.profile;

import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.Profiles;
import io.millrace.tools.output.Table;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace profile list}. */
@Command(
    name = "list",
    aliases = "ls",
    description = "Lists the profiles, without their secrets.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace profile list"})
final class ProfileListCommand implements Callable<Integer> {
  @Mixin private Console console;

  @Override
  public Integer call() {
    Profiles profiles = Profiles.ofUser();
    Table table = new Table("PROFILE", "BROKERS", "PROTOCOL");
    for (String name : profiles.names()) {
      Properties settings = profiles.read(name);
      String brokers = settings.getProperty("bootstrap.servers", "");
      String protocol = settings.getProperty("security.protocol", "PLAINTEXT");
      if (console.json()) {
        console.printJson(
            new TreeMap<>(Map.of("profile", name, "brokers", brokers, "protocol", protocol)));
      } else {
        table.row(name, brokers, protocol);
      }
    }
    if (table.isEmpty()) {
      console.say("No profiles. Create one: millrace profile set NAME -b HOST:PORT");
    } else {
      console.print(table);
    }
    return ExitCode.OK;
  }
}
