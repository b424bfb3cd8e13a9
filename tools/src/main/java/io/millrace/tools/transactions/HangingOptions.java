package io.millrace.tools.transactions;

import io.millrace.tools.cli.NoEffect;
import io.millrace.tools.cli.TimeArgument;
import picocli.CommandLine.Option;

/** The options that choose hanging transactions. */
@NoEffect(of = "--older-than", without = "--hanging")
final class HangingOptions {

  @Option(
      names = "--hanging",
      description =
          "Transactions unknown to any coordinator. They block read_committed consumers. Millrace aborts them a few minutes after transaction.max.timeout.ms; Kafka does not.")
  private boolean chosen;

  @Option(
      names = "--older-than",
      paramLabel = "AGE",
      defaultValue = "15m",
      description =
          "With --hanging: only those without a record for this time, such as 90s or 1h. Default: ${DEFAULT-VALUE}, the default of transaction.max.timeout.ms.")
  private String age = "15m";

  boolean chosen() {
    return chosen;
  }

  /** Only transactions whose last record is older, in milliseconds since the Unix epoch. */
  long before() {
    return System.currentTimeMillis() - TimeArgument.ageMillis("--older-than", age);
  }
}
