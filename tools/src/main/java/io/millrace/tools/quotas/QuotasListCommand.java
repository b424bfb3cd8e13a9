package io.millrace.tools.quotas;

import io.millrace.client.Admin;
import io.millrace.protocol.quota.QuotaEntity;
import io.millrace.protocol.quota.QuotaType;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.output.Table;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace quotas list}. */
@Command(
    name = "list",
    aliases = {"ls", "describe"},
    description = "Lists the quotas that are set.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {"  millrace quotas list", "  millrace quotas list --user alice"})
final class QuotasListCommand implements Callable<Integer> {
  static final String DEFAULT = "<default>";

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private EntityOptions options;

  @Override
  public Integer call() {
    Map<String, String> filter = options.isGiven() ? options.entity().names() : Map.of();
    Table table = new Table("USER", "CLIENT ID", "IP", "QUOTA", "LIMIT PER BROKER");
    String guess;
    try (Admin admin = cluster.admin()) {
      var quotas = cluster.await(admin.listQuotas());
      guess = options.guess(quotas.keySet());
      for (var quota : quotas.entrySet()) {
        if (quota.getKey().names().entrySet().containsAll(filter.entrySet())) {
          quota.getValue().forEach((type, limit) -> print(table, quota.getKey(), type, limit));
        }
      }
    }
    if (table.isEmpty()) {
      console.say(
          "No quotas are set"
              + (filter.isEmpty()
                  ? "."
                  : (" for " + options.entity() + ". " + guess).stripTrailing()));
    } else {
      console.print(table);
    }
    return ExitCode.OK;
  }

  private void print(Table table, QuotaEntity entity, QuotaType type, double limit) {
    if (console.json()) {
      console.printJson(Limits.json(entity, type, limit));
    } else {
      table.row(
          cell(entity.user()),
          cell(entity.clientId()),
          cell(entity.ip()),
          type.key(),
          Limits.text(type, limit));
    }
  }

  private static String cell(@Nullable String name) {
    if (DEFAULT.equals(name)) {
      // A user or client with this name must not look like the default.
      return "'" + name + "'";
    }
    return name == null ? "-" : name.equals(QuotaEntity.DEFAULT) ? DEFAULT : name;
  }
}
