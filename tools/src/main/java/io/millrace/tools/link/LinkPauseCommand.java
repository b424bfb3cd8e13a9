package io.millrace.tools.link;

import io.millrace.client.Admin;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace link pause}. */
@Command(
    name = "pause",
    description = "Pauses the copying of records and offsets.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace link pause old",
      "  millrace link pause old --topics orders,payments",
      "",
      "Resume before the source deletes records that are not copied yet, or the mirror stops."
    })
final class LinkPauseCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private MirrorChoice mirrors;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      mirrors.request(
          cluster, admin, () -> cluster.await(admin.pauseLink(mirrors.link(), mirrors.topics())));
      if (console.json()) {
        console.printJson(new TreeMap<>(Map.of("link", mirrors.link(), "paused", true)));
      }
      console.say("Paused " + mirrors.text() + ".");
      return ExitCode.OK;
    }
  }
}
