package io.millrace.tools.cluster;

import io.millrace.client.Admin;
import io.millrace.client.BrokerClock;
import io.millrace.client.BrokerInfo;
import io.millrace.client.MillraceException;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Confirmation;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.NoEffect;
import io.millrace.tools.output.Table;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace cluster clocks}. */
@Command(
    name = "clocks",
    description = "Shows the clocks of the running brokers, and which of them hold expiry.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace cluster clocks",
      "  millrace cluster clocks --accept    after you have checked that the times are right",
      "",
      "A broker whose clock jumps, or differs from the others, expires data by the last time that it trusted.",
      "Exits with 4 while a broker does so."
    })
@NoEffect(
    of = {"--dry-run", "--yes"},
    without = "--accept")
final class ClusterClocksCommand implements Callable<Integer> {
  private static final Duration MAX_SPREAD = Duration.ofMinutes(1);

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private Confirmation confirmation;

  @Option(
      names = "--accept",
      description = "Declare the clocks right. Brokers then delete what has expired by them.")
  private boolean accept;

  @Override
  public Integer call() {
    try (Admin admin = cluster.admin()) {
      List<Integer> brokers =
          cluster.await(admin.describeCluster()).brokers().stream()
              .filter(broker -> !broker.fenced())
              .map(BrokerInfo::id)
              .toList();
      Map<Integer, BrokerClock> clocks = read(admin, brokers);
      if (accept) {
        requireAgreement(clocks);
        List<String> changes = preview(clocks);
        if (confirmation.stops(console, () -> changes)) {
          return ExitCode.OK;
        }
        admin.acceptClocks(clocks.keySet()).values().forEach(cluster::await);
        clocks = read(admin, List.copyOf(clocks.keySet()));
      }
      print(clocks);
      if (clocks.values().stream().allMatch(clock -> clock.doubt() == null)) {
        return ExitCode.OK;
      }
      console.say(
          "Correct the clocks that are wrong. If all are right: millrace cluster clocks --accept");
      return ExitCode.NOT_HEALTHY;
    }
  }

  private Map<Integer, BrokerClock> read(Admin admin, List<Integer> brokers) {
    Map<Integer, BrokerClock> clocks = new TreeMap<>();
    admin
        .describeClocks(brokers)
        .forEach(
            (broker, answer) -> {
              try {
                clocks.put(broker, cluster.await(answer));
              } catch (MillraceException e) {
                if (e.error() != ErrorCode.UNSUPPORTED_VERSION) {
                  throw e;
                }
                console.say("Broker " + broker + " runs a version that does not check its clock.");
              }
            });
    return clocks;
  }

  private static List<String> preview(Map<Integer, BrokerClock> clocks) {
    return clocks.entrySet().stream()
        .filter(one -> one.getValue().doubt() != null)
        .map(
            one ->
                "let broker %d delete what has expired by %s"
                    .formatted(one.getKey(), one.getValue().time().truncatedTo(ChronoUnit.SECONDS)))
        .toList();
  }

  private void requireAgreement(Map<Integer, BrokerClock> clocks) {
    var times =
        clocks.values().stream()
            .mapToLong(clock -> clock.time().toEpochMilli())
            .summaryStatistics();
    if (times.getMax() - times.getMin() > MAX_SPREAD.toMillis()) {
      print(clocks);
      throw new CommandFailure(
          ExitCode.FAILED,
          "the clocks differ by more than a minute, so they cannot all be right",
          "Correct the wrong ones first.");
    }
  }

  private void print(Map<Integer, BrokerClock> clocks) {
    Table table = new Table(">BROKER", "CLOCK", "EXPIRES BY", "STATE");
    clocks.forEach(
        (broker, clock) -> {
          Instant expiry = clock.expiryTime();
          if (console.json()) {
            Map<String, @Nullable Object> entry = new LinkedHashMap<>();
            entry.put("broker", broker);
            entry.put("time", clock.time().toString());
            entry.put("expiryTime", expiry == null ? null : expiry.toString());
            entry.put("doubt", clock.doubt());
            console.printJson(entry);
          } else {
            table.row(
                broker,
                clock.time().truncatedTo(ChronoUnit.SECONDS),
                expiry == null ? "-" : expiry.truncatedTo(ChronoUnit.SECONDS),
                clock.doubt() != null
                    ? "holds expiry: " + clock.doubt()
                    : expiry == null ? "starting" : "ok");
          }
        });
    if (!console.json()) {
      console.print(table);
    }
  }
}
