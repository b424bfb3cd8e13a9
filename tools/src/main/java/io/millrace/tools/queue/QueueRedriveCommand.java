package io.millrace.tools.queue;

import io.millrace.client.Admin;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RedriveResult;
import io.millrace.client.report.DeadLetters;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.groups.GroupText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace queue redrive}. */
@Command(
    name = "redrive",
    description = {
      "Returns each dead letter to its queue once.",
      "",
      "The group gets the original messages again, with their keys and headers and a reset delivery count. Other groups do not. If the command is interrupted, run it again. The dead-letter topic is not changed."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace queue redrive jobs",
      "  millrace queue redrive orders --group billing",
      "  millrace queue redrive jobs --deleted copy"
    })
final class QueueRedriveCommand implements Callable<Integer> {

  /** What to do with a dead letter whose message is no longer in the topic. */
  enum Deleted {
    STOP,
    SKIP,
    COPY
  }

  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private QueueArgument queue;

  @Option(
      names = "--from",
      paramLabel = "TOPIC",
      description = "Dead-letter topic. Default: the group's dead-letter topic.")
  private @Nullable String from;

  @Option(
      names = "--deleted",
      paramLabel = "ACTION",
      description =
          "What to do if retention has deleted the original: stop, skip, or copy. A copy of the dead letter is sent to the topic, so all groups get it, perhaps twice if the command is interrupted. Default: stop.")
  private Deleted deleted = Deleted.STOP;

  @Override
  public Integer call() {
    String topic = queue.topic();
    try (Admin admin = cluster.admin()) {
      queue.require(admin, cluster);
      String source = from != null ? from : deadLetterTopic(admin);
      print(
          source,
          switch (deleted) {
            case STOP ->
                cluster.await(
                    admin.redriveQueue(topic, queue.group(), source, QueueRedriveCommand::stop));
            case SKIP ->
                cluster.await(admin.redriveQueue(topic, queue.group(), source, this::skip));
            case COPY -> redriveWithCopies(admin, source);
          });
    }
    return ExitCode.OK;
  }

  private String deadLetterTopic(Admin admin) {
    String name = cluster.await(DeadLetters.topicOf(admin, queue.group())).orElse("");
    if (name.isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "group '" + queue.group() + "' has no dead-letter topic",
          "To keep failed messages from now on: millrace queue create "
              + queue.topic()
              + " --group "
              + queue.group()
              + " --dead-letters");
    }
    return name;
  }

  private static CompletableFuture<?> stop(ConsumerRecord<byte[], byte[]> letter) {
    throw new CommandFailure(
        ExitCode.FAILED,
        "stopped at " + name(letter) + ": its message is no longer in the topic",
        "To continue, add --deleted copy or --deleted skip.");
  }

  private CompletableFuture<?> skip(ConsumerRecord<byte[], byte[]> letter) {
    console.err().println("Skipped " + name(letter) + ": its message is no longer in the topic.");
    return CompletableFuture.allOf();
  }

  private RedriveResult redriveWithCopies(Admin admin, String source) {
    try (Producer<byte[], byte[]> producer =
        Producer.builder().properties(cluster.properties()).build()) {
      return cluster.await(
          admin.redriveQueue(
              queue.topic(), queue.group(), source, letter -> producer.send(copy(letter))));
    }
  }

  private ProducerRecord<byte[], byte[]> copy(ConsumerRecord<byte[], byte[]> letter) {
    var copy = DeadLetters.copy(queue.topic(), letter);
    if (copy.isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "stopped at " + name(letter) + ": it has no copy of its message",
          "To continue, use --deleted skip. For copies in future dead letters: millrace configs alter --group "
              + queue.group()
              + " errors.deadletterqueue.copy.record.enable=true");
    }
    return copy.get();
  }

  private static String name(ConsumerRecord<?, ?> letter) {
    return "dead letter " + letter.offset() + " of " + letter.topicPartition();
  }

  private void print(String source, RedriveResult result) {
    long copied = deleted == Deleted.COPY ? result.deleted() : 0;
    if (console.json()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("topic", queue.topic());
      json.put("group", queue.group());
      json.put("from", source);
      json.put("returned", result.returned());
      json.put("copied", copied);
      json.put("skipped", result.deleted() - copied);
      console.printJson(json);
    } else if (result.returned() + result.deleted() == 0) {
      console.say("No new dead letters in " + source + ".");
    } else {
      console.say(
          "Returned "
              + GroupText.count(result.returned() + copied, "message")
              + " from "
              + source
              + " to queue "
              + queue.topic()
              + (copied > 0 ? " (" + copied + " copied)." : "."));
    }
  }
}
