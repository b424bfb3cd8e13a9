package io.millrace.tools.metadata;

import io.millrace.client.Admin;
import io.millrace.client.MetadataEntries;
import io.millrace.client.MetadataEntry;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.output.Table;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace metadata range}. */
@Command(
    name = "range",
    description = "Lists keys and their values.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace metadata range",
      "  millrace metadata range /configs",
      "  millrace metadata range /topics/orders --json"
    })
final class MetadataRangeCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Parameters(
      arity = "0..1",
      hideParamSyntax = true,
      paramLabel = "[PREFIX]",
      description = "Key prefix. Default: all keys.")
  private String prefix = "/";

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      MetadataEntries page = cluster.await(admin.readMetadata(prefix));
      if (page.entries().isEmpty() && !console.json()) {
        console.say("No key begins with " + prefix + ".");
      }
      print(page);
      while (!page.next().isEmpty()) {
        page = cluster.await(admin.readMetadata(prefix, page.next()));
        print(page);
      }
    }
    return ExitCode.OK;
  }

  private void print(MetadataEntries page) {
    if (console.json()) {
      page.entries().forEach(entry -> console.printJson(EntryText.json(entry)));
    } else if (!page.entries().isEmpty()) {
      Table table = new Table(">REVISION", "KEY", "VALUE");
      for (MetadataEntry entry : page.entries()) {
        table.row(entry.revision(), entry.key(), String.valueOf(entry.value()));
      }
      console.print(table);
    }
  }
}
