package io.millrace.server.storage;

import static java.util.Objects.requireNonNull;

import io.millrace.concurrent.Futures;
import io.millrace.config.TopicConfigKey;
import io.millrace.config.TopicConfigs;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.request.AlterConfigs;
import io.millrace.metadata.request.CreateTopics;
import io.millrace.metadata.request.RestoreTopic;
import io.millrace.metadata.request.Result;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.protocol.message.RestoreClusterResponse.RestoredPartition;
import io.millrace.replication.tier.Manifest;
import io.millrace.replication.tier.RemoteObjects;
import io.millrace.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Creates the topics and configs of a backup, and reports what was restored. Used once, by one
 * thread.
 */
final class TopicRestore {
  private static final int PARTITIONS_AT_ONCE = 16;

  /** With another default for one of these, the new cluster could delete the restored records. */
  private static final List<String> PROTECTIVE_KEYS =
      List.of("retention.ms", "retention.bytes", "cleanup.policy");

  private final ClusterStore store;
  private final SavedCluster saved;
  private final Map<String, String> fileDefaults;
  private final RestoreClusterRequest options;
  private final List<SavedCluster.Topic> topics;
  private final List<RestoredPartition> partitions = new ArrayList<>();
  private final Set<String> unknownIds = new TreeSet<>();
  private final Set<String> notes = new LinkedHashSet<>();

  TopicRestore(
      ClusterStore store,
      SavedCluster saved,
      Map<String, String> fileDefaults,
      RestoreClusterRequest options)
      throws IOException {
    this.store = store;
    this.saved = saved;
    this.fileDefaults = fileDefaults;
    this.options = options;
    this.topics =
        saved.topics().stream().filter(topic -> !options.discard().contains(topic.name())).toList();
    Set<Uuid> stored = Sweep.storedTopics(store.objects());
    saved.topics().forEach(topic -> stored.remove(topic.id()));
    stored.forEach(id -> unknownIds.add(id.toString()));
    for (String name : Set.copyOf(options.discard())) {
      if (!unknownIds.remove(name)
          && saved.topics().stream().noneMatch(topic -> topic.name().equals(name))) {
        throw new IOException(
            "cannot discard topic " + name + ", because the backup has no such topic");
      }
      notes.add("Topic " + name + " is discarded, and its objects will be deleted.");
    }
  }

  /** Checks for the common reasons why a restore fails, before anything is changed. */
  void checkFit() throws IOException {
    MetadataImage image = store.metadata().image();
    if (!unknownIds.isEmpty()) {
      throw new IOException(aboutUnknownTopics());
    }
    for (SavedCluster.Topic topic : saved.topics()) {
      if (options.discard().contains(topic.name()) && image.topics().topic(topic.id()) != null) {
        throw new IOException(
            "topic " + topic.name() + " is already restored; delete it first to discard it");
      }
    }
    long brokers =
        StreamSupport.stream(image.cluster().brokers().values().spliterator(), false)
            .filter(broker -> image.takesReplicas(broker.id()))
            .count();
    for (SavedCluster.Topic topic : topics) {
      if (topic.isTiered() && isNameTaken(topic)) {
        throw new IOException(
            "this cluster has another topic named "
                + topic.name()
                + "; stop the clients that create it, and delete it");
      }
      if (replicationFactor(topic) > brokers) {
        throw new IOException(
            "topic "
                + topic.name()
                + " needs "
                + replicationFactor(topic)
                + " brokers, but this cluster has "
                + brokers
                + "; start more, or use --replication-factor "
                + brokers);
      }
    }
  }

  RestoreClusterResponse preview() throws IOException {
    for (SavedCluster.Topic topic : topics) {
      plan(topic);
    }
    return result();
  }

  RestoreClusterResponse run() throws IOException {
    checkFit();
    // Restore the configs first, because the cluster's defaults decide how long topics keep their
    // records.
    for (SavedCluster.Configs configs : saved.configs()) {
      restore(configs);
    }
    restore(protectiveDefaults());
    for (SavedCluster.Topic topic : topics) {
      if (!topic.isTiered() && isNameTaken(topic)) {
        notes.add(
            "Topic "
                + topic.name()
                + " was not tiered, and this cluster keeps its own topic of that name.");
      } else {
        Result result = store.metadata().send(plan(topic));
        if (!result.isOk()) {
          throw failure(topic, result.message());
        }
      }
    }
    return result();
  }

  private void restore(SavedCluster.Configs configs) throws IOException {
    List<AlterConfigs.Change> changes =
        configs.values().entrySet().stream()
            .map(
                entry ->
                    new AlterConfigs.Change(
                        entry.getKey(), AlterConfigs.Operation.SET, entry.getValue()))
            .toList();
    var request =
        new AlterConfigs(
            List.of(new AlterConfigs.ResourceChange(configs.resource(), changes, false)), false);
    Result result = store.metadata().send(request).resources().get(0).result();
    if (!result.isOk() && configs.resource().equals(ConfigResource.BROKER_DEFAULT)) {
      throw new IOException("cannot restore the cluster-wide defaults: " + result.message());
    }
    if (!result.isOk()) {
      notes.add("The configs of " + configs.resource() + " are not restored: " + result.message());
    }
  }

  private RestoreTopic plan(SavedCluster.Topic topic) throws IOException {
    Map<Integer, RestoreTopic.Uploaded> uploads = new HashMap<>();
    long nextProducerId = saved.nextProducerId();
    for (int from = 0; topic.isTiered() && from < topic.partitions(); from += PARTITIONS_AT_ONCE) {
      int partition = from;
      for (Optional<Manifest> found : manifests(topic, from)) {
        var row =
            RestoredPartition.builder()
                .topic(topic.name())
                .topicId(topic.id())
                .partition(partition);
        if (found.isPresent()) {
          Manifest manifest = found.get();
          uploads.put(
              partition, new RestoreTopic.Uploaded(manifest.pointer(), manifest.leaderEpoch()));
          nextProducerId = Math.max(nextProducerId, manifest.maxProducerId() + 1);
          row.startOffset(manifest.pointer().startOffset())
              .endOffset(manifest.pointer().nextOffset())
              .maxTimestamp(manifest.maxTimestamp());
        }
        partitions.add(row.build());
        partition++;
      }
    }
    if (!topic.isTiered()) {
      boolean compacted = topic.configs().getOrDefault("cleanup.policy", "").contains("compact");
      notes.add(
          "Topic "
              + topic.name()
              + " comes back empty, because it was "
              + (compacted ? "compacted." : "not tiered."));
    }
    var created =
        new CreateTopics.NewTopic(
            topic.name(), topic.partitions(), replicationFactor(topic), Map.of(), topic.configs());
    return new RestoreTopic(topic.id(), created, uploads, nextProducerId);
  }

  private List<Optional<Manifest>> manifests(SavedCluster.Topic topic, int from)
      throws IOException {
    List<Integer> some =
        IntStream.range(from, Math.min(topic.partitions(), from + PARTITIONS_AT_ONCE))
            .boxed()
            .toList();
    try {
      return Blocking.await(
          Futures.all(
              some,
              partition -> new RemoteObjects(store.objects(), topic.id(), partition).latest()));
    } catch (StoreException e) {
      throw failure(topic, e.getMessage());
    }
  }

  /**
   * The cluster-wide defaults that preserve the old retention and cleanup policy. They are not set
   * on the topics, because a queue with its own retention drops unfinished messages.
   */
  private SavedCluster.Configs protectiveDefaults() {
    Map<String, String> configs = new TreeMap<>();
    Map<String, String> savedDefaults =
        saved.configs().stream()
            .filter(one -> one.resource().equals(ConfigResource.BROKER_DEFAULT))
            .findAny()
            .map(SavedCluster.Configs::values)
            .orElse(Map.of());
    for (String key : PROTECTIVE_KEYS) {
      String before = defaultOf(key, savedDefaults::get, saved.fileDefaults());
      String now =
          defaultOf(
              key,
              store.metadata().image().configs().of(ConfigResource.BROKER_DEFAULT)::get,
              fileDefaults);
      if (!before.equals(now)) {
        configs.put("log." + key, before);
        notes.add(
            "The default of "
                + key
                + " was "
                + before
                + " and is "
                + now
                + " here, so the old value becomes the cluster-wide log."
                + key
                + ".");
      }
    }
    return new SavedCluster.Configs(ConfigResource.BROKER_DEFAULT, configs);
  }

  private static String defaultOf(
      String name, Function<String, @Nullable String> ofCluster, Map<String, String> ofFile) {
    TopicConfigKey key = requireNonNull(TopicConfigs.find(name));
    String dynamic = ofCluster.apply(requireNonNull(key.nodeKey()).name());
    return dynamic != null ? dynamic : ofFile.getOrDefault(name, key.key().defaultText());
  }

  private String aboutUnknownTopics() {
    return "Some objects under topics/ belong to topics that were deleted or are newer than the backup. Copy what you need of them, and confirm their deletion with --discard="
        + String.join(" --discard=", unknownIds);
  }

  private RestoreClusterResponse result() {
    if (!unknownIds.isEmpty()) {
      notes.add(aboutUnknownTopics());
    }
    if (saved.hadAccessRules()) {
      notes.add(
          "Users and ACLs are not in the backup. Add them again with 'millrace users' and 'millrace acls'.");
    }
    return RestoreClusterResponse.builder()
        .clusterId(saved.clusterId())
        .partitions(partitions)
        .notes(List.copyOf(notes))
        .build();
  }

  private boolean isNameTaken(SavedCluster.Topic topic) {
    TopicImage existing = store.metadata().image().topics().topic(topic.name());
    return existing != null && !existing.id().equals(topic.id());
  }

  private int replicationFactor(SavedCluster.Topic topic) {
    return options.replicas() > 0 ? options.replicas() : topic.replicationFactor();
  }

  private static IOException failure(SavedCluster.Topic topic, @Nullable String reason) {
    return new IOException(
        "cannot restore topic "
            + topic.name()
            + ": "
            + reason
            + ". Correct that and restore again, or give up the topic with --discard "
            + topic.name());
  }
}
