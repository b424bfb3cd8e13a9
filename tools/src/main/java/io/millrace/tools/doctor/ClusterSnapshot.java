package io.millrace.tools.doctor;

import io.millrace.client.Admin;
import io.millrace.client.BrokerInfo;
import io.millrace.client.ClusterDescription;
import io.millrace.client.ConfigEntry;
import io.millrace.client.ConfigResource;
import io.millrace.client.LogDirectory;
import io.millrace.client.MillraceException;
import io.millrace.client.QuorumDescription;
import io.millrace.client.TopicDescription;
import io.millrace.client.TopicListing;
import io.millrace.client.report.Moves;
import io.millrace.protocol.ErrorCode;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a cluster tells this user about itself. Parts that it does not tell are empty or null. */
record ClusterSnapshot(
    List<BrokerInfo> brokers,
    @Nullable QuorumDescription quorum,
    List<TopicDescription> topics,
    Map<ConfigResource, List<ConfigEntry>> configs,
    Map<Integer, List<LogDirectory>> disks,
    Moves moves) {

  /** Asks the cluster. Each part that cannot be read adds a finding to the report. */
  static ClusterSnapshot read(Admin admin, Report report) {
    var cluster = admin.describeCluster();
    var quorum = admin.describeQuorum();
    var listings = admin.listTopics();
    List<BrokerInfo> brokers =
        await("the brokers", cluster, report).map(ClusterDescription::brokers).orElse(List.of());
    List<String> names =
        await("the topics", listings, report).orElse(List.of()).stream()
            .map(TopicListing::name)
            .sorted()
            .toList();
    List<Integer> live =
        brokers.stream().filter(broker -> !broker.fenced()).map(BrokerInfo::id).toList();
    var moves = Moves.read(admin);
    var topics = admin.describeTopics(names);
    var configs =
        admin.describeConfigs(
            Stream.concat(
                    live.stream().map(ConfigResource::broker),
                    names.stream().map(ConfigResource::topic))
                .toList());
    var disks = admin.describeLogDirectories(live);
    return new ClusterSnapshot(
        brokers,
        await("the quorum", quorum, report).orElse(null),
        // Internal topics come last, so that they do not hide the others in a shortened list.
        awaitAll("some topics", topics, report).values().stream()
            .sorted(Comparator.comparing(TopicDescription::internal))
            .toList(),
        awaitAll("some configs", configs, report),
        awaitAll("some disks", disks, report),
        moves.join());
  }

  /** The value of a topic's config; empty if it is unknown. */
  Optional<String> config(TopicDescription topic, String key) {
    return configs.getOrDefault(ConfigResource.topic(topic.name()), List.of()).stream()
        .filter(entry -> entry.name().equals(key))
        .findFirst()
        .map(ConfigEntry::value);
  }

  private static <T> Optional<T> await(String part, CompletableFuture<T> answer, Report report) {
    return awaitAll(part, Map.of(part, answer), report).values().stream().findFirst();
  }

  private static <K, V> Map<K, V> awaitAll(
      String part, Map<K, CompletableFuture<V>> answers, Report report) {
    Map<K, V> values = new LinkedHashMap<>();
    MillraceException failure = null;
    for (var answer : answers.entrySet()) {
      try {
        values.put(answer.getKey(), answer.getValue().join());
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof MillraceException refusal)) {
          throw e;
        }
        if (refusal.error() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) { // deleted meanwhile
          failure = refusal;
        }
      }
    }
    if (failure != null) {
      String message = "could not check " + part + ": " + failure.getMessage();
      report.add(
          failure.isRetriable()
              ? Finding.problem(
                  "incomplete",
                  message,
                  "Check that all nodes run. The cluster needs a majority of its voters.")
              : Finding.warning("incomplete", message, null));
    }
    return values;
  }
}
