package io.millrace.tools.link;

import io.millrace.client.Admin;
import io.millrace.client.LinkPlan;
import io.millrace.client.NewLink;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.DryRun;
import io.millrace.tools.cli.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace link alter}. */
@Command(
    name = "alter",
    description = "Changes the settings of a link. Those that you do not name stay.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace link alter old --throttle 20M",
      "  millrace link alter old --topics 'shop.*,billing.*'",
      "  millrace link alter old --from kafka4:9092      the same cluster at a new address"
    })
final class LinkAlterCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private LinkSettings settings;
  @Mixin private DryRun dryRun;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      NewLink present = cluster.await(admin.describeLink(settings.name())).settings();
      NewLink link = settings.applyTo(present);
      if (link.equals(present)) {
        console.warn("link " + link.name() + " already has these settings");
      }
      if (dryRun.isDryRun()) {
        LinkPlan plan = cluster.await(admin.validateLinkChange(link));
        plan.problems().forEach(console::warn);
        plan.warnings().forEach(console::warn);
      }
      if (dryRun.stops(console, () -> changes(present, link))) {
        return ExitCode.OK;
      }
      LinkOutput.plan(console, link, cluster.await(admin.alterLink(link)), true);
      return ExitCode.OK;
    }
  }

  private static List<String> changes(NewLink present, NewLink wanted) {
    var before = LinkJson.settings(present);
    List<String> changes = new ArrayList<>();
    if (!present.source().equals(wanted.source())) {
      changes.add("change the source from " + present.source() + " to " + wanted.source());
    }
    LinkJson.settings(wanted)
        .forEach(
            (name, value) -> {
              if (!Objects.equals(value, before.get(name))) {
                changes.add(
                    "change %s from %s to %s"
                        .formatted(
                            name,
                            Objects.toString(before.get(name), "none"),
                            Objects.toString(value, "none")));
              }
            });
    return changes;
  }
}
