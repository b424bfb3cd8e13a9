package io.millrace.tools.profile;

import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.DryRun;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.Profiles;
import io.millrace.tools.input.SettingsFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace profile set}. */
@Command(
    name = "set",
    aliases = "create",
    description = "Creates a profile, or changes some of its settings.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace profile set staging -b staging-1:9092 -X security.protocol=SSL",
      "  millrace profile set prod --command-config security/client.properties"
    })
final class ProfileSetCommand implements Callable<Integer> {
  @Mixin private Console console;
  @Mixin private DryRun dryRun;

  @Parameters(paramLabel = "NAME", description = "Profile name.")
  private String name = "";

  @Option(
      names = {"-b", "--bootstrap-server"},
      paramLabel = "HOST[:PORT][,...]",
      description = "Brokers to connect to first.")
  private @Nullable String brokers;

  @Option(
      names = "--command-config",
      paramLabel = "FILE",
      description =
          "Copy the settings in this file. This keeps passwords out of the shell's history.")
  private @Nullable Path source;

  @Option(names = "-X", paramLabel = "KEY=VALUE", description = "Client setting. Can be repeated.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--unset",
      paramLabel = "KEY",
      description = "Setting to remove. Can be repeated.")
  private List<String> unset = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    Map<String, String> changes = new HashMap<>();
    if (source != null) {
      SettingsFile.read(source)
          .forEach((key, value) -> changes.put(key.toString(), value.toString()));
    }
    changes.putAll(settings);
    if (brokers != null) {
      changes.put("bootstrap.servers", brokers);
    }
    if (dryRun.isDryRun()) {
      Profiles.ofUser().changed(name, changes, unset, console.err());
    }
    if (dryRun.stops(console, () -> preview(changes.keySet()))) {
      return ExitCode.OK;
    }
    Path file = Profiles.ofUser().save(name, changes, unset, console.err());
    if (console.json()) {
      console.printJson(Map.of("profile", name, "file", file));
    }
    console.say("Saved " + file + ". To test it: millrace doctor --profile " + name);
    return ExitCode.OK;
  }

  /** Without values, because some are passwords. */
  private List<String> preview(Set<String> changed) {
    return Stream.concat(
            changed.stream().sorted().map(key -> "set " + key),
            unset.stream().map(key -> "remove " + key))
        .map(change -> change + " in profile " + name)
        .toList();
  }
}
