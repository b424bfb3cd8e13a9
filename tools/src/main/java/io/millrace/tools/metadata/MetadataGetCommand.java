package io.millrace.tools.metadata;

import io.millrace.client.Admin;
import io.millrace.client.MetadataEntries;
import io.millrace.client.MetadataEntry;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NameKind;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace metadata get}. */
@Command(
    name = "get",
    description = "Prints the value of a key, as JSON.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace metadata get /cluster/id",
      "  millrace metadata get /topics/orders/partitions/000000"
    })
final class MetadataGetCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Parameters(paramLabel = "KEY", description = "A key, as 'millrace metadata range' shows it.")
  private String key = "";

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      MetadataEntry entry = find(admin);
      if (console.json()) {
        console.printJson(EntryText.json(entry));
      } else {
        console.say(String.valueOf(entry.value()));
      }
      return ExitCode.OK;
    }
  }

  /** Topics with longer names can fill the first pages, because topics are stored by id. */
  private MetadataEntry find(Admin admin) {
    String from = "";
    do {
      MetadataEntries page = cluster.await(admin.readMetadata(key, from));
      for (MetadataEntry entry : page.entries()) {
        if (entry.key().equals(key)) {
          return entry;
        }
      }
      from = page.next();
    } while (!from.isEmpty());
    // One page of the keys with the same first part is enough for a guess.
    String section = key.substring(0, key.indexOf('/', 1) + 1);
    List<String> similar =
        section.isEmpty()
            ? List.of()
            : cluster.await(admin.readMetadata(section)).entries().stream()
                .map(MetadataEntry::key)
                .toList();
    throw new CommandFailure(
        ExitCode.FAILED,
        "no key " + key,
        NameKind.didYouMean(similar, key) + "To see all keys: millrace metadata range");
  }
}
