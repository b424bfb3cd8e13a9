package io.millrace.tools.quotas;

import io.millrace.client.Admin;
import io.millrace.protocol.quota.QuotaEntity;
import io.millrace.protocol.quota.QuotaType;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.DryRun;
import io.millrace.tools.cli.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace quotas remove}. */
@Command(
    name = "remove",
    aliases = "delete",
    description = "Removes quotas. A default may then apply.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace quotas remove --user alice",
      "  millrace quotas remove --user alice producer_byte_rate"
    })
final class QuotasRemoveCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private DryRun dryRun;
  @Mixin private EntityOptions options;

  @Parameters(arity = "0..*", paramLabel = "QUOTA", description = "Quotas to remove. Default: all.")
  private List<String> keys = new ArrayList<>();

  @Override
  public Integer call() {
    QuotaEntity entity = options.entity();
    List<QuotaType> named = keys.stream().map(options::type).toList();
    try (Admin admin = cluster.admin()) {
      var quotas = cluster.await(admin.listQuotas());
      List<QuotaType> types =
          quotas.getOrDefault(entity, Map.of()).keySet().stream()
              .filter(type -> named.isEmpty() || named.contains(type))
              .toList();
      if (types.isEmpty()) {
        throw new CommandFailure(
            ExitCode.FAILED,
            entity + " has no " + (keys.isEmpty() ? "quotas" : String.join(" or ", keys)),
            options.guess(quotas.keySet()) + "To see all quotas: millrace quotas list");
      }
      named.stream()
          .filter(type -> !types.contains(type))
          .forEach(type -> console.warn(entity + " has no " + type.key()));
      if (dryRun.stops(
          console,
          () -> types.stream().map(type -> "remove " + type.key() + " of " + entity).toList())) {
        return ExitCode.OK;
      }
      cluster.await(admin.removeQuotas(entity, types));
      for (QuotaType type : types) {
        console.say("Removed " + type.key() + " of " + entity + ".");
        if (console.json()) {
          console.printJson(Limits.json(entity, type, null));
        }
      }
    }
    return ExitCode.OK;
  }
}
