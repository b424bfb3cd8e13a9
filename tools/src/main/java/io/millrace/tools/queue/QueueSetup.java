package io.millrace.tools.queue;

import io.millrace.client.Admin;
import io.millrace.client.ConfigChange;
import io.millrace.client.ConfigResource;
import io.millrace.client.MillraceException;
import io.millrace.client.NewTopic;
import io.millrace.config.TopicConfigs;
import io.millrace.protocol.ErrorCode;
import io.millrace.server.coordinator.share.settings.ShareConfig;
import io.millrace.server.coordinator.share.settings.ShareSettings;
import io.millrace.tools.cli.ClusterOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Creates the topics and the share group of a queue. Each step can be repeated. */
record QueueSetup(Admin admin, ClusterOptions cluster) {

  /** Returns false if the topic exists. */
  boolean createTopic(NewTopic topic) {
    return createTopic(topic, false);
  }

  /** Returns false if the topic exists, and fails if it cannot be created. */
  boolean wouldCreate(NewTopic topic) {
    return createTopic(topic, true);
  }

  private boolean createTopic(NewTopic topic, boolean validateOnly) {
    try {
      cluster.await(admin.createTopics(List.of(topic), validateOnly).get(topic.name()));
      return true;
    } catch (MillraceException e) {
      if (e.error() != ErrorCode.TOPIC_ALREADY_EXISTS) {
        throw e;
      }
      return false;
    }
  }

  void configure(ConfigResource resource, Map<String, String> configs, boolean validateOnly) {
    List<ConfigChange> changes = new ArrayList<>();
    configs.forEach((name, value) -> changes.add(ConfigChange.set(name, value)));
    if (!changes.isEmpty()) {
      cluster.await(admin.alterConfigs(Map.of(resource, changes), validateOnly).get(resource));
    }
  }

  /** The group starts at the oldest message, unless its configs say otherwise. */
  void createGroup(String topic, String groupId, Map<String, String> configs) {
    ConfigResource group = ConfigResource.group(groupId);
    String reset = ShareSettings.OFFSET_RESET.name();
    Map<String, String> all = new HashMap<>(configs);
    if (!isSet(group, reset)) {
      all.putIfAbsent(reset, "earliest");
    }
    configure(group, all, false);
    cluster.await(admin.createQueue(topic, groupId));
  }

  static String deadLetterTopicOf(String topic) {
    return ShareConfig.DEFAULT.deadLetterPrefix() + topic;
  }

  /** The group configs that keep whole messages in a dead-letter topic. */
  static Map<String, String> deadLetterConfigs(String name) {
    return Map.of(
        ShareSettings.DEAD_LETTER_TOPIC.name(),
        name,
        ShareSettings.COPY_DEAD_LETTERS.name(),
        "true");
  }

  void createDeadLetterTopic(String name) {
    Map<String, String> enabled = Map.of(TopicConfigs.DEAD_LETTERS_ENABLED.name(), "true");
    if (!createTopic(NewTopic.of(name, 1, NewTopic.BROKER_DEFAULT).withConfigs(enabled))) {
      configure(ConfigResource.topic(name), enabled, false);
    }
  }

  /** Gives a new topic a group of the same name, with dead letters. Keeps configs that are set. */
  void createDefaultGroup(String topic) {
    createGroup(topic, topic, Map.of());
    ConfigResource group = ConfigResource.group(topic);
    if (!isSet(group, ShareSettings.DEAD_LETTER_TOPIC.name())) {
      createDeadLetterTopic(deadLetterTopicOf(topic));
      configure(group, deadLetterConfigs(deadLetterTopicOf(topic)), false);
    }
  }

  private boolean isSet(ConfigResource group, String name) {
    return cluster.await(admin.describeConfigs(List.of(group)).get(group)).stream()
        .anyMatch(entry -> entry.name().equals(name) && !entry.isDefault());
  }
}
