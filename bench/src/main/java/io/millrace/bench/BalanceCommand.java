package io.millrace.bench;

import io.millrace.bench.nodes.BalanceTrials;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures how well a cluster balances itself. */
@Command(
    name = "balance",
    description =
        "Skews the traffic of six brokers, and then fills their unequal disks to 70%% of the total.",
    showDefaultValues = true,
    footer = {
      "",
      "The disks are file systems in memory. A run needs about 5 GB of memory and six",
      "minutes. The exit code is 1 if a goal is missed or a record is lost.",
      "",
      "Example:",
      "  bench/run balance"
    })
final class BalanceCommand implements Callable<Integer> {
  @Option(names = "--out", paramLabel = "DIR", description = "For the nodes' data while they run.")
  Path out = Bench.home().resolve("bench/target");

  @Spec CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    Series.requireWritable(spec, out);
    return BalanceTrials.run(Bench.millrace(BalanceTrials.SETTINGS), out) ? 0 : 1;
  }
}
