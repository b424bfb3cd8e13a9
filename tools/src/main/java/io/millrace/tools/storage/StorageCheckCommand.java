package io.millrace.tools.storage;

import io.millrace.server.config.RemoteStorageConfig;
import io.millrace.server.storage.Ownership;
import io.millrace.store.Bucket;
import io.millrace.store.BucketAddress;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.node.ConfigOption;
import io.millrace.tools.output.Table;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace storage check}. */
@Command(
    name = "check",
    description =
        "Tries the object store in a node's configuration, and names missing permissions.",
    mixinStandardHelpOptions = true,
    customSynopsis = "millrace storage check [OPTIONS] [FILE]",
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace storage check node.properties",
      "  millrace storage check --override remote.storage.url=s3://logs/prod",
      "",
      "Run it with the node's user and environment, so that it has the same credentials. The node need not be running."
    })
final class StorageCheckCommand implements Callable<Integer> {
  @Mixin private ConfigOption config;
  @Mixin private Console console;

  @Override
  public Integer call() {
    BucketAddress address = RemoteStorageConfig.of(config.load()).address();
    if (address == null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "remote.storage.url is not set",
          "Name the node's file, or add --override remote.storage.url=s3://BUCKET/PREFIX");
    }
    try (Bucket bucket = address.open()) {
      BucketCheck check = new BucketCheck(bucket);
      List<BucketCheck.Outcome> outcomes = check.run();
      print(outcomes);
      check.warnings().forEach(warning -> console.err().println("Warning: " + warning));
      if (outcomes.stream().anyMatch(outcome -> outcome.problem() != null)) {
        return ExitCode.FAILED;
      }
      console.say(
          address.url()
              + (Ownership.isClaimed(bucket)
                  ? " works. A cluster owns it, so any other cluster needs its own prefix or 'millrace storage restore'."
                  : " works, and no cluster uses it yet."));
      return ExitCode.OK;
    } catch (IOException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()));
    }
  }

  private void print(List<BucketCheck.Outcome> outcomes) {
    if (console.json()) {
      outcomes.forEach(outcome -> console.printJson(json(outcome)));
      return;
    }
    Table table = new Table("CHECK", "RESULT", ">MS");
    outcomes.forEach(
        outcome ->
            table.row(
                outcome.check(), outcome.problem() == null ? "ok" : "failed", outcome.millis()));
    console.print(table);
    outcomes.stream()
        .flatMap(outcome -> Stream.ofNullable(outcome.problem()))
        .distinct()
        .forEach(console::say);
  }

  private static Map<String, Object> json(BucketCheck.Outcome outcome) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("check", outcome.check());
    json.put("ok", outcome.problem() == null);
    json.put("millis", outcome.millis());
    json.put("problem", outcome.problem());
    return json;
  }
}
