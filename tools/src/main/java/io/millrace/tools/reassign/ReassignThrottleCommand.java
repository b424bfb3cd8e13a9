package io.millrace.tools.reassign;

import io.millrace.client.Admin;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import java.util.Collections;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace reassign throttle}. */
@Command(
    name = "throttle",
    description = "Shows or changes the speed of all moves.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace reassign throttle",
      "  millrace reassign throttle 200M     up to 200 MiB/s, even if that slows producers down",
      "  millrace reassign throttle auto     the capacity that producers leave unused (the default)",
      "",
      "A rate also applies to drains, new brokers and healing. It is removed when your last move has",
      "ended, or after a minute without any move."
    })
final class ReassignThrottleCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;

  @Parameters(
      arity = "0..1",
      paramLabel = "RATE",
      description = "Bytes per second that each broker may send, and may receive, or 'auto'.")
  private @Nullable String rate;

  @Override
  public Integer call() {
    Long limit = rate == null || rate.equals("auto") ? null : Throttle.parse(rate);
    try (Admin admin = cluster.admin()) {
      if (rate == null) {
        limit = Throttle.get(cluster, admin);
      } else {
        Throttle.set(cluster, admin, limit);
      }
      console.say(Throttle.describe(limit));
      Throttle.warnOfKafkaThrottle(cluster, admin, console);
    }
    if (console.json()) {
      console.printJson(Collections.singletonMap("bytesPerSecond", limit));
    }

    return ExitCode.OK;
  }
}
