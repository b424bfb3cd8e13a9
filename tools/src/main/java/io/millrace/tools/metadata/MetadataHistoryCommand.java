package io.millrace.tools.metadata;

import io.millrace.client.Admin;
import io.millrace.client.MetadataEntries;
import io.millrace.client.MetadataEntry;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace metadata history}. */
@Command(
    name = "history",
    description =
        "Shows who changed what in the metadata, and when. The newest change is shown last.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace metadata history",
      "  millrace metadata history /configs --limit 100",
      "  millrace metadata history /topics/orders --json      with the complete values before and"
          + " after",
      "",
      "The cluster keeps the last 10,000 revisions, and about as many older changes of people.",
      "Uploads and the marks of directories are shown only by 'millrace metadata watch'."
    })
final class MetadataHistoryCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Parameters(
      arity = "0..1",
      hideParamSyntax = true,
      paramLabel = "[PREFIX]",
      description = "Key prefix. Default: all keys.")
  private String prefix = "/";

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "50",
      description = "Number of changes to show. Default: ${DEFAULT-VALUE}.")
  private int limit = 50;

  @Override
  public Integer call() {
    if (limit < 0) {
      throw CommandFailure.usage("--limit is " + limit + ", expected 0 or more");
    }
    Deque<MetadataEntry> last = new ArrayDeque<>();
    int changes = 0;
    try (Admin admin = cluster.admin()) {
      MetadataEntries page = null;
      while (page == null || !page.complete()) {
        long after = page == null ? 0 : page.revision();
        page = cluster.await(admin.readMetadataHistory(prefix, after));
        for (MetadataEntry change : page.entries()) {
          last.addLast(change);
          changes += EntryText.isCount(change) ? 0 : 1;
          while (changes > limit || (changes == limit && beginsWithCount(last))) {
            changes -= EntryText.isCount(last.removeFirst()) ? 0 : 1;
          }
        }
      }
    }
    if (last.isEmpty() && limit > 0) {
      console.say("No changes of keys that begin with " + prefix + ".");
    }
    last.forEach(change -> EntryText.print(console, change));
    return ExitCode.OK;
  }

  private static boolean beginsWithCount(Deque<MetadataEntry> changes) {
    return !changes.isEmpty() && EntryText.isCount(changes.getFirst());
  }
}
