package io.millrace.tools.apply;

import io.millrace.client.ConfigEntry;
import io.millrace.client.ConfigResource;
import io.millrace.client.GroupType;
import io.millrace.config.ConfigKey;
import io.millrace.config.TopicConfigs;
import io.millrace.server.coordinator.share.settings.ShareSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Plans the queues, and the configs of all groups. */
final class GroupPlanner {
  private static final String RESET = ShareSettings.OFFSET_RESET.name();
  private static final String EARLIEST = "earliest";

  private final ClusterFile file;
  private final LiveCluster cluster;
  private final Plan plan;

  GroupPlanner(ClusterFile file, LiveCluster cluster, Plan plan) {
    this.file = file;
    this.cluster = cluster;
    this.plan = plan;
  }

  void plan() {
    file.configs()
        .forEach(
            (resource, configs) -> {
              if (resource.type() == ConfigResource.Type.GROUP) {
                plan.at(configs.line(), () -> configure(resource, wantedConfigs(resource)));
              }
            });
    file.queues().forEach((id, queue) -> plan.at(queue.line(), () -> start(id, queue)));
    if (file.sections().containsKey(Section.QUEUES)) {
      cluster.queues().forEach(this::removeUnlisted);
    }
    if (file.sections().containsKey(Section.GROUPS)) {
      for (ConfigResource group : cluster.groupsWithConfigs()) {
        boolean staysAQueue =
            cluster.queues().containsKey(group.name()) && !plan.prunes(Section.QUEUES);
        if (!file.configs().containsKey(group) && !staysAQueue) {
          plan.prune(Section.GROUPS, () -> configure(group, Map.of()));
        }
      }
    }
  }

  /** Receivers set where their group starts, so that config stays if the file leaves it out. */
  private Map<String, String> wantedConfigs(ConfigResource group) {
    Map<String, String> wanted = new TreeMap<>(file.configsOf(group).values());
    String reset = cluster.configs(group).get(RESET);
    if (reset != null) {
      wanted.putIfAbsent(RESET, reset);
    } else if (file.queues().containsKey(group.name())
        && !cluster.queues().containsKey(group.name())) {
      wanted.putIfAbsent(RESET, EARLIEST);
    }
    return wanted;
  }

  private void configure(ConfigResource group, Map<String, String> after) {
    plan.configure(
        group,
        after,
        () ->
            cluster.queues().containsKey(group.name())
                ? DataLoss.ofQueue(cluster.configs(group), after, deliveryLimit(group))
                : List.of());
  }

  private int deliveryLimit(ConfigResource group) {
    ConfigKey<Integer> key = ShareSettings.DELIVERY_COUNT_LIMIT;
    return cluster.describe(group).stream()
        .filter(entry -> entry.name().equals(key.name()))
        .findAny()
        .map(ConfigEntry::value)
        .map(key::parse)
        .orElse(key.defaultValue());
  }

  private void start(String id, ClusterFile.Queue queue) {
    if (cluster.groups().getOrDefault(id, GroupType.SHARE) != GroupType.SHARE) {
      throw new LineException(
          queue.line(), "'" + id + "' is the id of a group that is not a queue");
    }
    boolean skips =
        !wantedConfigs(ConfigResource.group(id)).getOrDefault(RESET, EARLIEST).equals(EARLIEST);
    for (String topic : queue.topics()) {
      boolean exists = cluster.topics().containsKey(topic);
      if (!exists && !file.topics().containsKey(topic)) {
        throw new LineException(
            queue.line(), "topic " + topic + " is neither in the cluster nor under topics");
      }
      if (!cluster.queues().getOrDefault(id, Set.of()).contains(topic)) {
        Change start =
            Change.create(
                "queue", id, List.of("topic: " + topic), admin -> admin.createQueue(topic, id));
        boolean holdsMessages =
            exists
                && DataLoss.value(
                    cluster.configs(ConfigResource.topic(topic)), TopicConfigs.SHARE_HEADERS);
        plan.add(
            skips && holdsMessages
                ? start.losing(List.of(RESET + " skips waiting messages, which can then expire"))
                : start);
      }
    }
  }

  private void removeUnlisted(String id, Set<String> topics) {
    ClusterFile.Queue wanted = file.queues().get(id);
    if (wanted == null) {
      remove(id, Change.delete("queue", id, admin -> admin.deleteGroups(List.of(id)).get(id)));
      return;
    }
    for (String topic : topics) {
      if (!wanted.topics().contains(topic)) {
        remove(
            id,
            Change.update(
                "queue",
                id,
                List.of("no longer reads topic " + topic),
                admin -> admin.deleteShareGroupOffsets(id, topic)));
      }
    }
  }

  private void remove(String id, Change removal) {
    plan.prune(
        Section.QUEUES,
        () -> {
          if (!cluster.call(admin -> admin.describeGroup(id)).members().isEmpty()) {
            throw new IllegalArgumentException(
                "queue " + id + " has receivers. Stop them before you prune it");
          }
          plan.add(removal.losing(List.of("the queue forgets which messages are waiting")));
        });
  }
}
