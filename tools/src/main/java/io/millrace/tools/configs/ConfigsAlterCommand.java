package io.millrace.tools.configs;

import io.millrace.client.Admin;
import io.millrace.client.ConfigChange;
import io.millrace.client.ConfigResource;
import io.millrace.tools.apply.ConfigLosses;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ConfigEdits;
import io.millrace.tools.cli.Confirmation;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.EachResult;
import io.millrace.tools.cli.ExitCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace configs alter}. */
@Command(
    name = "alter",
    description = "Changes configs. They take effect at once, without a restart.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace configs alter --topic orders retention.ms=7d cleanup.policy=compact,delete",
      "  millrace configs alter --topic orders --delete-config retention.ms",
      "  millrace configs alter --pattern 'orders.*' retention.bytes=10GiB",
      "  millrace configs alter --group billing consumer.session.timeout.ms=60s",
      "  millrace configs alter --broker-defaults log.retention.ms=7d",
      "  millrace configs alter --broker-logger 1 io.millrace.replication=DEBUG",
      "",
      "Each topic, group or broker is updated atomically."
    })
final class ConfigsAlterCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private Confirmation confirmation;
  @Mixin private ResourceOptions options;

  @Parameters(
      arity = "0..*",
      hideParamSyntax = true,
      paramLabel = "[KEY=VALUE...]",
      description = "Configs to set. Times and sizes may have units, such as 7d or 10GiB.")
  private Map<String, String> set = new LinkedHashMap<>();

  @Option(
      names = "--delete-config",
      paramLabel = "KEY[,KEY...]",
      hideParamSyntax = true,
      split = ",",
      description = "Config to reset to its default. Can be repeated.")
  private List<String> deleted = new ArrayList<>();

  @Option(names = "--validate-only", description = "The same as --dry-run.")
  private boolean validateOnly;

  @Override
  public Integer call() {
    validateOnly |= confirmation.isDryRun();
    options.check();
    if (options.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "no topic, group or broker given",
          "Use --topic, --pattern, --group, --broker, --broker-defaults or --broker-logger.");
    }
    List<ConfigChange> changes = ConfigEdits.of(console, set, deleted);
    if (changes.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "nothing to change",
          "Add KEY=VALUE to set a config, or --delete-config KEY to reset it.");
    }
    try (Admin admin = cluster.admin()) {
      List<ConfigResource> resources = options.resolve(cluster, admin, console);
      ConfigEdits.checkDeleted(cluster, admin, console, resources, deleted);
      Map<ConfigResource, List<ConfigChange>> wanted = new HashMap<>();
      resources.forEach(resource -> wanted.put(resource, changes));
      if (options.hasPattern()) {
        // The user has not seen which topics match, so one refusal stops the change of all.
        admin.alterConfigs(wanted, true).values().forEach(cluster::await);
      }
      var losses = new ConfigLosses(cluster, admin, resources, changes);
      if (validateOnly) {
        losses.warn(console);
      } else {
        confirmation.ask(console, losses::find);
      }
      Map<ConfigResource, CompletableFuture<Void>> answers =
          admin.alterConfigs(wanted, validateOnly);
      EachResult.report(console, resources, resource -> report(resource, answers.get(resource)));
    }
    return ExitCode.OK;
  }

  private void report(ConfigResource resource, @Nullable CompletableFuture<Void> result) {
    cluster.await(result);
    if (console.json()) {
      Map<String, Object> line = new LinkedHashMap<>();
      line.put("resource", resource.toString());
      line.put("altered", !validateOnly);
      console.printJson(line);
    } else {
      console.say((validateOnly ? "Would change " : "Changed ") + resource + ".");
    }
  }
}
