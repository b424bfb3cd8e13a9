package io.millrace.tools.perf;

import io.millrace.client.NewTopic;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ExitCode;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose the topic of a run. */
final class TopicOptions {

  private static final int DEFAULT_PARTITIONS = 6;
  private static final int DEFAULT_REPLICAS = 3;

  /** The records of a run that was killed disappear by themselves. */
  private static final Map<String, String> CONFIGS =
      Map.of("cleanup.policy", "delete", "retention.ms", Long.toString(TimeUnit.HOURS.toMillis(6)));

  @Option(
      names = {"-t", "--topic"},
      paramLabel = "TOPIC",
      description = "Use this existing topic, and keep it. Default: a temporary topic.")
  private @Nullable String existing;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "Partitions of the temporary topic. Default: " + DEFAULT_PARTITIONS + ".")
  private @Nullable Integer partitions;

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description =
          "Replicas of the temporary topic. Default: "
              + DEFAULT_REPLICAS
              + ", or fewer in a smaller cluster.")
  private @Nullable Integer replicas;

  /** The topic that the user has named; null for a temporary one. */
  @Nullable String existing() {
    if (existing != null && (partitions != null || replicas != null)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--partitions and --replication-factor describe a temporary topic",
          "Leave them out, or leave out --topic.");
    }
    return existing;
  }

  NewTopic temporary(int liveBrokers) {
    return NewTopic.of(
            "millrace-perf-" + HexFormat.of().toHexDigits(new SecureRandom().nextLong()),
            Objects.requireNonNullElse(partitions, DEFAULT_PARTITIONS),
            Objects.requireNonNullElse(replicas, Math.min(DEFAULT_REPLICAS, liveBrokers)))
        .withConfigs(CONFIGS);
  }
}
