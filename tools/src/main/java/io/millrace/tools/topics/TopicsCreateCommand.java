package io.millrace.tools.topics;

import io.millrace.client.Admin;
import io.millrace.client.CreatedTopic;
import io.millrace.client.MillraceException;
import io.millrace.client.NewTopic;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ConfigEdits;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.TopicArgument;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace topics create}. */
@Command(
    name = "create",
    description = "Creates a topic.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace topics create orders",
      "  millrace topics create orders --partitions 6 --replication-factor 3 --config retention.ms=7d",
      "  millrace topics create orders --replica-assignment 1:2,2:3,3:1"
    })
final class TopicsCreateCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private TopicArgument topicArgument;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description = "Number of partitions. Default: the cluster's num.partitions.")
  private @Nullable Integer partitions;

  @Option(
      names = {"-r", "--replication-factor"},
      paramLabel = "N",
      description =
          "Number of replicas of each partition. Default: the cluster's default.replication.factor.")
  private @Nullable Integer replicationFactor;

  @Option(
      names = "--replica-assignment",
      paramLabel = "B:B,...",
      description =
          "Brokers of each partition, the preferred leader first. 1:2,2:3 puts partition 0 on brokers 1 and 2, and partition 1 on brokers 2 and 3.")
  private @Nullable String replicaAssignment;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "KEY=VALUE",
      description = "Topic config, such as retention.ms=7d. Can be repeated.")
  private Map<String, String> configs = new LinkedHashMap<>();

  @Option(names = "--if-not-exists", description = "Succeed if the topic already exists.")
  private boolean ifNotExists;

  @Option(
      names = {"--dry-run", "--validate-only"},
      description = "Check the request without creating the topic.")
  private boolean validateOnly;

  @Override
  public Integer call() {
    String topic = topicArgument.name();
    NewTopic wanted = wanted(topic);
    try (Admin admin = cluster.admin()) {
      @Nullable CreatedTopic created;
      try {
        created = cluster.await(admin.createTopics(List.of(wanted), validateOnly).get(topic));
      } catch (MillraceException e) {
        if (!ifNotExists || e.error() != ErrorCode.TOPIC_ALREADY_EXISTS) {
          throw e;
        }
        created = null;
      }
      report(topic, created);
      return ExitCode.OK;
    }
  }

  private NewTopic wanted(String topic) {
    if (replicaAssignment != null) {
      if (partitions != null || replicationFactor != null) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--replica-assignment cannot be combined with --partitions or --replication-factor",
            null);
      }
      return NewTopic.of(topic, parseAssignment(replicaAssignment))
          .withConfigs(ConfigEdits.parse(console, configs));
    }
    return NewTopic.of(
            topic,
            atLeastOne("--partitions", partitions),
            atLeastOne("--replication-factor", replicationFactor))
        .withConfigs(ConfigEdits.parse(console, configs));
  }

  private static int atLeastOne(String flag, @Nullable Integer value) {
    if (value == null) {
      return NewTopic.BROKER_DEFAULT;
    }
    if (value < 1) {
      throw new CommandFailure(
          ExitCode.USAGE, flag + " is " + value + ", expected 1 or more", null);
    }
    return value;
  }

  /** Parses {@code 1:2,2:3}: brokers by partition. */
  static Map<Integer, List<Integer>> parseAssignment(String text) {
    Map<Integer, List<Integer>> assignment = new TreeMap<>();
    for (String partition : text.split(",", -1)) {
      try {
        List<Integer> brokers =
            List.of(partition.split(":", -1)).stream()
                .map(broker -> Integer.valueOf(broker.strip()))
                .toList();
        assignment.put(assignment.size(), brokers);
      } catch (NumberFormatException e) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--replica-assignment '"
                + text
                + "': '"
                + partition
                + "' is not a list of broker ids such as 1:2:3",
            null);
      }
    }
    return assignment;
  }

  private void report(String topic, @Nullable CreatedTopic created) {
    if (console.json()) {
      Map<String, Object> answer = new LinkedHashMap<>();
      answer.put("topic", topic);
      answer.put("created", created != null && !validateOnly);
      if (created != null) {
        answer.put("topicId", created.topicId());
        answer.put("partitions", created.partitions());
        answer.put("replicationFactor", created.replicationFactor());
      }
      console.printJson(answer);
    } else if (created == null) {
      console.say("Topic " + topic + " already exists. Nothing was changed.");
    } else {
      console.say(
          (validateOnly ? "Would create topic " : "Created topic ")
              + topic
              + (created.partitions() < 0
                  ? "."
                  : " with "
                      + created.partitions()
                      + (created.partitions() == 1 ? " partition" : " partitions")
                      + " and replication factor "
                      + created.replicationFactor()
                      + "."));
    }
  }
}
