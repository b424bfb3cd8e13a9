package io.millrace.tools.schemas;

import io.millrace.client.Admin;
import io.millrace.schemas.client.RegistryClient;
import io.millrace.schemas.client.RegistryException;
import io.millrace.schemas.client.SchemaVersion;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NameKind;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** What the subcommands have in common. They connect to the registry only, not to a broker. */
abstract class RegistryCommand implements Callable<Integer> {
  private static final int UNKNOWN_SUBJECT = 40401;

  @Mixin ClusterOptions cluster;
  @Mixin Console console;
  @Mixin private RegistryOption option;
  @Spec private CommandSpec command;

  /** Returns the exit code. */
  abstract int run(RegistryClient registry) throws IOException;

  @Override
  public final Integer call() throws IOException {
    cluster.checkSettings(Admin.builder().properties(cluster.properties()), Map.of());
    RegistryClient registry = option.client(cluster);
    try {
      return run(registry);
    } catch (RegistryException e) {
      if (e.errorCode() != UNKNOWN_SUBJECT) {
        throw e;
      }
      throw new CommandFailure(
          ExitCode.FAILED,
          String.valueOf(e.getMessage()),
          guess(registry) + "To see all subjects: millrace schemas list");
    }
  }

  /**
   * The nearest match of the subject, which is the first argument of every command that has one.
   */
  final String guess(RegistryClient registry) {
    String subject = command.commandLine().getParseResult().matchedPositionalValue(0, "");
    try {
      List<String> all = registry.subjects(false);
      // Users often name the topic instead of its subject.
      String ofTopic = subject + "-value";
      return all.contains(ofTopic)
          ? "Did you mean " + ofTopic + "? "
          : NameKind.didYouMean(all, subject);
    } catch (RegistryException unlisted) {
      return "";
    }
  }

  static Map<String, Object> summary(SchemaVersion version) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("subject", version.subject());
    json.put("version", version.version());
    json.put("id", version.id());
    json.put("type", version.schema().type().name());
    return json;
  }

  static int versionNumber(String text) {
    if (!text.matches("latest|[1-9]\\d{0,8}")) {
      throw CommandFailure.usage(
          "the version is '" + text + "', expected a number from 1, or latest");
    }
    return text.equals("latest") ? RegistryClient.LATEST : Integer.parseInt(text);
  }
}
