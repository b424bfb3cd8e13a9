package io.millrace.tools.transactions;

import io.millrace.client.Admin;
import io.millrace.client.PartitionProducer;
import io.millrace.client.TopicListing;
import io.millrace.client.TopicPartition;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A transaction that is open in a partition, although no coordinator knows of it. It would stay
 * open forever. Old clients can cause this if a record arrives after the end of its transaction.
 */
record HangingTransaction(TopicPartition partition, PartitionProducer producer) {

  /** The topic with the states of all transactional ids. */
  private static final String STATES = "__transaction_state";

  /**
   * Searches all partitions.
   *
   * @param before only transactions whose last record is older, in milliseconds since the Unix
   *     epoch. Newer ones may just be beginning or ending
   */
  static List<HangingTransaction> find(
      Admin admin, ClusterOptions cluster, Console console, long before) {
    List<HangingTransaction> candidates = open(admin, cluster, partitions(admin, cluster), before);
    if (candidates.isEmpty()) {
      return List.of();
    }
    KnownTransactions known = KnownTransactions.read(admin, cluster, console);
    if (!known.unanswered().isEmpty() || !isCoordinated(admin, cluster)) {
      throw new CommandFailure(
          "cannot tell which transactions are hanging, because a coordinator did not answer");
    }
    candidates.removeIf(
        each ->
            known
                .of(each.producer().producerId())
                .filter(one -> one.partitions().contains(each.partition()))
                .isPresent());
    // The others may have ended since the first check.
    List<HangingTransaction> still =
        open(
            admin,
            cluster,
            candidates.stream().map(HangingTransaction::partition).distinct().toList(),
            before);
    candidates.retainAll(still);
    return candidates;
  }

  /**
   * Whether each transactional id has a coordinator now; otherwise a known id may appear unknown.
   */
  private static boolean isCoordinated(Admin admin, ClusterOptions cluster) {
    if (cluster.await(admin.listTopics()).stream().noneMatch(each -> each.name().equals(STATES))) {
      return true; // there has never been a transaction
    }
    return admin.describeTopics(List.of(STATES)).values().stream()
        .map(topic -> HeldPartition.inTime(cluster, topic))
        .allMatch(
            topic ->
                topic.isPresent()
                    && topic.get().partitions().stream().allMatch(each -> each.hasLeader()));
  }

  private static List<TopicPartition> partitions(Admin admin, ClusterOptions cluster) {
    List<String> topics =
        cluster.await(admin.listTopics()).stream().map(TopicListing::name).toList();
    List<TopicPartition> partitions = new ArrayList<>();
    admin
        .describeTopics(topics)
        .forEach(
            (name, topic) ->
                HeldPartition.inTime(cluster, topic)
                    .ifPresent(
                        found ->
                            found.partitions().stream()
                                .filter(each -> each.hasLeader())
                                .forEach(
                                    each ->
                                        partitions.add(
                                            new TopicPartition(name, each.partition())))));
    return partitions;
  }

  private static List<HangingTransaction> open(
      Admin admin, ClusterOptions cluster, List<TopicPartition> partitions, long before) {
    List<HangingTransaction> open = new ArrayList<>();
    if (partitions.isEmpty()) {
      return open;
    }
    Map<TopicPartition, List<PartitionProducer>> producers = new TreeMap<>();
    admin
        .describeProducers(partitions)
        .forEach(
            (partition, answer) ->
                HeldPartition.inTime(cluster, answer)
                    .ifPresent(found -> producers.put(partition, found)));
    producers.forEach(
        (partition, each) ->
            each.stream()
                .filter(PartitionProducer::hasTransaction)
                .filter(producer -> producer.lastTimestamp() < before)
                .forEach(producer -> open.add(new HangingTransaction(partition, producer))));
    return open;
  }
}
