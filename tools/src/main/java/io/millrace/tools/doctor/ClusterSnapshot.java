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
import io.millrace.client.report.ObservedHealth;
import io.millrace.health.Check;
import io.millrace.health.Finding;
import io.millrace.health.HealthReport;
import io.millrace.health.Subject;
import io.millrace.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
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
    Moves moves,
    List<Finding> gaps) {

  private static final String QUORUM = "the quorum";

  /** Asks the cluster. Each part that cannot be read adds a finding to {@link #gaps}. */
  static ClusterSnapshot read(Admin admin) {
    List<Finding> gaps = new ArrayList<>();
    var cluster = admin.describeCluster();
    var quorum = admin.describeQuorum();
    var listings = admin.listTopics();
    List<BrokerInfo> brokers =
        await("the brokers", cluster, gaps).map(ClusterDescription::brokers).orElse(List.of());
    List<String> names =
        await("the topics", listings, gaps).orElse(List.of()).stream()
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
        await(QUORUM, quorum, gaps).orElse(null),
        // Internal topics come last, so that they do not hide the others in a shortened list.
        awaitAll("some topics", topics, gaps).values().stream()
            .sorted(Comparator.comparing(TopicDescription::internal))
            .toList(),
        awaitAll("some configs", configs, gaps),
        awaitAll("some disks", disks, gaps),
        moves.join(),
        gaps);
  }

  HealthReport judge() {
    var unknown = new HealthReport(gaps);
    if (unknown.has(Check.HIDDEN) && isCutOff(brokers, topics)) {
      return unknown.plus(
          List.of(
              Check.NO_CONTROLLER.found(
                  Subject.CLUSTER, "A broker has lost contact with the metadata quorum")));
    }
    // Without a quorum the metadata are stale, and even running brokers count as fenced.
    return unknown.has(Check.NO_CONTROLLER)
        ? unknown
        : ObservedHealth.of(
                brokers,
                quorum,
                topics.stream().map(moves::withoutAddedReplicas).toList(),
                configs,
                disks)
            .plus(gaps);
  }

  /**
   * Tells a lost quorum without the permission to describe it. A broker that is cut off calls
   * itself fenced, but no controller has taken it out of the in-sync replicas.
   */
  static boolean isCutOff(List<BrokerInfo> brokers, List<TopicDescription> topics) {
    List<Integer> fenced = brokers.stream().filter(BrokerInfo::fenced).map(BrokerInfo::id).toList();
    return topics.stream()
        .flatMap(topic -> topic.partitions().stream())
        .anyMatch(one -> one.hasLeader() && !Collections.disjoint(fenced, one.inSyncReplicas()));
  }

  /** The finding for a part that could not be read. */
  static Finding gap(String part, MillraceException failure) {
    Check check;
    if (failure.isRetriable()) {
      check = part.equals(QUORUM) ? Check.NO_CONTROLLER : Check.BROKER_SILENT;
    } else {
      check =
          part.equals(QUORUM) && failure.error() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED
              ? Check.HIDDEN
              : Check.INCOMPLETE;
    }
    return check.found(Subject.CLUSTER, "Could not check " + part + ": " + failure.getMessage());
  }

  /** Rethrows anything but a failed call. */
  static MillraceException refusalIn(CompletionException failure) {
    if (failure.getCause() instanceof MillraceException refusal) {
      return refusal;
    }
    throw failure;
  }

  private static <T> Optional<T> await(
      String part, CompletableFuture<T> answer, List<Finding> gaps) {
    return awaitAll(part, Map.of(part, answer), gaps).values().stream().findFirst();
  }

  private static <K, V> Map<K, V> awaitAll(
      String part, Map<K, CompletableFuture<V>> answers, List<Finding> gaps) {
    Map<K, V> values = new LinkedHashMap<>();
    MillraceException failure = null;
    for (var answer : answers.entrySet()) {
      try {
        values.put(answer.getKey(), answer.getValue().join());
      } catch (CompletionException e) {
        MillraceException refusal = refusalIn(e);
        if (refusal.error() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) { // deleted meanwhile
          failure = refusal;
        }
      }
    }
    if (failure != null) {
      gaps.add(gap(part, failure));
    }
    return values;
  }
}
