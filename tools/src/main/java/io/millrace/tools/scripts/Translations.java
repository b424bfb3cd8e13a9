package io.millrace.tools.scripts;

import io.millrace.tools.cli.CommandFailure;
import java.util.List;

/** The {@code millrace} commands for the scripts that differ only in their options. Pure. */
final class Translations {
  private Translations() {}

  static List<String> topics(Arguments arguments) {
    String action = arguments.takeAction("--list", "--create", "--describe", "--alter", "--delete");
    return action.equals("list")
        ? arguments.after("topics", "list", "--names")
        : arguments.after("topics", action);
  }

  static List<String> groups(Arguments arguments) {
    String action =
        arguments.takeAction(
            "--list", "--describe", "--delete", "--reset-offsets", "--delete-offsets");
    if (action.equals("describe") && arguments.takeFlag("--members")) {
      return arguments.after("groups", "members");
    }
    return action.equals("list")
        ? arguments.after("groups", "list", "--names")
        : arguments.after("groups", action);
  }

  static List<String> producer(Arguments arguments) {
    arguments.replace("--producer.config", "--command-config");
    arguments.replace("--command-property", "--producer-property");
    arguments.replace("--request-required-acks", "--acks");
    arguments.replace("--compression-codec", "--compression-type");
    return arguments.after("produce");
  }

  static List<String> consumer(Arguments arguments) {
    arguments.replace("--consumer.config", "--command-config");
    arguments.replace("--command-property", "--consumer-property");
    arguments.replace("--whitelist", "--include");
    return arguments.after("consume");
  }

  static List<String> quorum(Arguments arguments) {
    arguments.takeAction("describe");
    arguments.takeAction("--status", "--replication");
    return arguments.after("quorum", "describe");
  }

  static List<String> acls(Arguments arguments) {
    String action = arguments.takeAction("--list", "--add", "--remove");
    arguments.takeFlag("--force");
    String pattern = arguments.take("--resource-pattern-type").orElse("literal");
    if (action.equals("list")) {
      return arguments.after("acls", "list");
    }
    if (pattern.equalsIgnoreCase("prefixed")) {
      arguments.add("--prefixed");
    } else if (!pattern.equalsIgnoreCase("literal")) {
      throw CommandFailure.usage(
          "--resource-pattern-type is '" + pattern + "', expected literal or prefixed");
    }
    boolean denies = arguments.has("--deny-principal");
    if (denies == arguments.has("--allow-principal")) {
      throw CommandFailure.usage("give either --allow-principal or --deny-principal");
    }
    String kind = denies ? "--deny" : "--allow";
    arguments.replace(kind + "-principal", "--user");
    arguments.replace(kind + "-host", "--host");
    return denies ? arguments.after("acls", action, "--deny") : arguments.after("acls", action);
  }
}
