package io.millrace.tools.queue;

import io.millrace.client.Admin;
import io.millrace.client.ConfigResource;
import io.millrace.client.GroupDescription;
import io.millrace.client.GroupType;
import io.millrace.client.NewTopic;
import io.millrace.server.coordinator.share.settings.ShareSettings;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.ConfigUnits;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.DryRun;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.groups.GroupChoice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace queue create}. */
@Command(
    name = "create",
    description = {
      "Creates a queue, or changes the settings of one.",
      "",
      "This is optional: send and receive work without it. The topic is created if it does not exist. A new queue starts at the oldest message."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace queue create jobs --dead-letters",
      "  millrace queue create jobs --config share.order=key --config share.retry.backoff.ms=1000",
      "  millrace queue create orders --group billing"
    })
final class QueueCreateCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private DryRun dryRun;
  @Mixin private QueueArgument queue;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description =
          "Partitions of a new topic. Default: 1, which any number of receivers can share.")
  private @Nullable Integer partitions;

  @Option(
      names = "--dead-letters",
      arity = "0..1",
      fallbackValue = "",
      paramLabel = "TOPIC",
      description =
          "Keep rejected and failed messages in this topic. Default name: dlq. and the queue's topic.")
  private @Nullable String deadLetters;

  @Option(
      names = "--config",
      paramLabel = "KEY=VALUE",
      description = "Config of the group. Can be repeated.")
  private Map<String, String> configs = new LinkedHashMap<>();

  @Override
  public Integer call() {
    configs = ConfigUnits.parse(configs);
    String topic = queue.topic();
    if (deadLetters != null) {
      QueueSetup.deadLetterConfigs(
              deadLetters.isEmpty() ? QueueSetup.deadLetterTopicOf(topic) : deadLetters)
          .forEach(configs::putIfAbsent);
    }
    String deadLetterTopic = configs.getOrDefault(ShareSettings.DEAD_LETTER_TOPIC.name(), "");
    if (deadLetters != null && !deadLetters.isEmpty() && !deadLetters.equals(deadLetterTopic)) {
      console.warn(
          "--dead-letters " + deadLetters + " has no effect, because --config names another topic");
    }
    try (Admin admin = cluster.admin()) {
      QueueSetup setup = new QueueSetup(admin, cluster);
      setup.configure(ConfigResource.group(queue.group()), configs, true);
      requireShareGroup(admin);
      NewTopic wanted =
          NewTopic.of(topic, Objects.requireNonNullElse(partitions, 1), NewTopic.BROKER_DEFAULT)
              .withConfigs(NewTopic.queue(topic).configs());
      if (!setup.wouldCreate(wanted) && partitions != null) {
        console.warn(
            "--partitions has no effect, because topic "
                + topic
                + " exists. To add partitions: millrace topics alter "
                + topic
                + " --partitions N");
      }
      if (!deadLetterTopic.isEmpty()) {
        setup.wouldCreate(NewTopic.of(deadLetterTopic, 1, NewTopic.BROKER_DEFAULT));
      }
      if (dryRun.stops(console, () -> preview(topic))) {
        return ExitCode.OK;
      }
      boolean isNew = setup.createTopic(wanted);
      if (!deadLetterTopic.isEmpty()) {
        setup.createDeadLetterTopic(deadLetterTopic);
      }
      setup.createGroup(topic, queue.group(), configs);
      if (console.json()) {
        console.printJson(queue.require(admin, cluster).json());
      }
      console.say(
          "Queue "
              + topic
              + " is ready"
              + (isNew ? "." : ", on the existing topic.")
              + (deadLetterTopic.isEmpty() ? "" : " Dead letters go to " + deadLetterTopic + "."));
      if (isNew
          && queue
              .configs(admin, cluster)
              .getOrDefault(ShareSettings.DEAD_LETTER_TOPIC.name(), "")
              .isEmpty()) {
        console.say(
            "Messages that are rejected or fail too often are dropped. To keep them, run this again with --dead-letters.");
      }
    }
    return ExitCode.OK;
  }

  private List<String> preview(String topic) {
    List<String> changes = new ArrayList<>(List.of("create queue " + topic + ", unless it exists"));
    configs.forEach(
        (key, value) -> changes.add("set " + key + " of group " + queue.group() + " to " + value));
    return changes;
  }

  /** The coordinator would refuse only after the topics and configs have been changed. */
  private void requireShareGroup(Admin admin) {
    String group = queue.group();
    GroupType type =
        GroupChoice.find(admin.describeGroups(List.of(group)), group, cluster)
            .map(GroupDescription::type)
            .orElse(GroupType.SHARE);
    if (type != GroupType.SHARE) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "group '" + group + "' is a " + type + " group, not a share group",
          "Choose another name with --group.");
    }
  }
}
