package io.millrace.tools.link;

import io.millrace.client.Admin;
import io.millrace.client.LinkDescription;
import io.millrace.client.PromoteOptions;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Confirmation;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace link failover}. */
@Command(
    name = "failover",
    description = "Lets the topics accept writes at once, when the source is lost.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace link failover main --dry-run  shows what would be missing",
      "  millrace link failover main --yes",
      "  millrace link failover main --yes --conflicts source     after a trial run here",
      "",
      "If the source still answers, use 'link promote', which loses nothing. See docs/standby.md."
    })
final class LinkFailoverCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private MirrorChoice mirrors;
  @Mixin private Confirmation confirmation;

  @Option(
      names = "--conflicts",
      paramLabel = "source|target",
      description =
          "Which offsets count for a group that has read further here than in the source. Default: refuse to fail over.")
  private PromoteOptions.Conflicts conflicts = PromoteOptions.Conflicts.REFUSE;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      if (!confirmation.hasYes()) {
        LinkDescription before = mirrors.describe(cluster, admin);
        show(admin, before, shown -> LinkOutput.describe(console, shown, true));
        String effect =
            "A failover gives up the records that are not copied yet, and aborts open transactions.";
        if (Preview.stops(console, confirmation, effect)) {
          return LinkVerdict.exitCode(before, mirrors.topics(), conflicts);
        }
      }
      var progress = new ProgressLine(console, "topic");
      LinkDescription link =
          mirrors.request(
              cluster,
              admin,
              () ->
                  progress.await(
                      cluster,
                      admin.failOverLink(mirrors.link(), mirrors.topics(), conflicts, progress)));
      show(admin, mirrors.narrow(link), shown -> LinkOutput.switched(console, shown));
      console.say(
          "Failed over "
              + mirrors.text()
              + ". Start the applications with this cluster's address.");
      console.say("The source may have had more records than it last reported.");
      console.say(
          "Exactly-once does not hold across a failover: groups repeat input, and a transaction may have arrived in part.");
      console.say("Applications that store their own offsets must not start above COPIED TO.");
      return ExitCode.OK;
    }
  }

  private void show(Admin admin, LinkDescription link, Consumer<LinkDescription> asText) {
    List<QueueRepeats> queues = QueueRepeats.of(admin, link);
    if (console.json()) {
      Map<String, @Nullable Object> json = LinkJson.link(link);
      json.put("queues", queues == null ? null : queues.stream().map(QueueRepeats::json).toList());
      console.printJson(json);
      return;
    }
    asText.accept(link);
    if (queues == null) {
      console.say("Queues can repeat finished messages. To see how many wait: millrace queue list");
    } else {
      queues.forEach(queue -> console.say(queue.text()));
    }
  }
}
