package io.millrace.tools.topics;

import io.millrace.client.Admin;
import io.millrace.client.DeletedTopic;
import io.millrace.client.MillraceException;
import io.millrace.protocol.ErrorCode;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.EachResult;
import io.millrace.tools.cli.ExitCode;
import io.millrace.tools.cli.TopicArguments;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace topics undelete}. */
@Command(
    name = "undelete",
    description = "Brings back deleted topics with their records, configs and offsets.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace topics list --deleted",
      "  millrace topics undelete orders",
      "  millrace topics undelete orders --replace    if a client has created it again",
      "",
      "This works for a minute after the deletion, or for the brokers' delete.topic.grace.ms."
    })
final class TopicsUndeleteCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster;
  @Mixin private Console console;
  @Mixin private TopicArguments topicArguments;
  @Mixin private DeletedTopicChoice choice;

  @Option(
      names = "--replace",
      description = "Delete a new topic that has taken the name. It gets a grace period too.")
  private boolean replace;

  @Override
  public Integer call() {
    List<String> names = topicArguments.required();
    try (Admin admin = cluster.admin()) {
      List<DeletedTopic> all = cluster.await(admin.listDeletedTopics());
      EachResult.report(
          console,
          names,
          name -> {
            DeletedTopic topic = only(all, name);
            report(topic, undelete(admin, topic));
          });
      return ExitCode.OK;
    }
  }

  private DeletedTopic only(List<DeletedTopic> all, String name) {
    List<DeletedTopic> named = choice.among(all, name);
    if (named.size() > 1) {
      throw new MillraceException(
          ErrorCode.INVALID_REQUEST,
          named.size()
              + " deleted topics are named '"
              + name
              + "'. "
              + named.stream()
                  .map(
                      topic ->
                          "--id " + topic.topicId() + " (deleted at " + topic.deletedAt() + ")")
                  .collect(Collectors.joining(" or ", "Add ", ".")));
    }
    return named.get(0);
  }

  private List<Integer> undelete(Admin admin, DeletedTopic topic) {
    try {
      return cluster.await(admin.undeleteTopic(topic, replace));
    } catch (MillraceException e) {
      if (e.error() != ErrorCode.TOPIC_ALREADY_EXISTS) {
        throw e;
      }
      throw new MillraceException(
          ErrorCode.INVALID_REQUEST,
          "a new topic has taken the name '"
              + topic.name()
              + "'. To delete the new topic and bring back the old one, add --replace.");
    }
  }

  private void report(DeletedTopic topic, List<Integer> incomplete) {
    if (console.json()) {
      Map<String, Object> answer = new LinkedHashMap<>();
      answer.put("topic", topic.name());
      answer.put("topicId", topic.topicId());
      answer.put("incompletePartitions", incomplete);
      console.printJson(answer);
      return;
    }
    console.say("Undeleted topic " + topic.name() + ".");
    if (replace) {
      console.say(
          "Restart the consumers that have read the replaced topic, and check their offsets.");
    }
    if (!incomplete.isEmpty()) {
      console.say(
          "The partitions "
              + incomplete
              + " may lack records, because their in-sync replicas were lost in the meantime.");
    }
  }
}
