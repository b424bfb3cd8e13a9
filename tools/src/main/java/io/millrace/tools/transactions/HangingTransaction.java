package io.millrace.tools.transactions;

import io.millrace.client.Admin;
import io.millrace.client.PartitionDescription;
import io.millrace.client.PartitionProducer;
import io.millrace.client.TopicDescription;
import io.millrace.client.TopicPartition;
import io.millrace.tools.cli.ClusterOptions;
import io.millrace.tools.cli.CommandFailure;
import io.millrace.tools.cli.Console;
import io.millrace.tools.cli.ListedTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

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
    Set<String> unchecked = new TreeSet<>();
    List<HangingTransaction> found = search(admin, cluster, console, before, unchecked);
    if (!unchecked.isEmpty()) {
      String gap =
          "cannot check "
              + unchecked.iterator().next()
              + (unchecked.size() == 1 ? "" : " and " + (unchecked.size() - 1) + " more")
              + ": no leader answered in time, or a permission is missing";
      if (found.isEmpty()) {
        throw new CommandFailure("found no hanging transactions, but " + gap);
      }
      console.err().println("millrace: " + gap);
    }
    return found;
  }

  /**
   * @param unchecked receives the partitions that could not be searched
   */
  private static List<HangingTransaction> search(
      Admin admin, ClusterOptions cluster, Console console, long before, Set<String> unchecked) {
    List<HangingTransaction> candidates =
        open(admin, cluster, partitions(admin, cluster, unchecked), before, unchecked);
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
            before,
            unchecked);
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

  private static List<TopicPartition> partitions(
      Admin admin, ClusterOptions cluster, Set<String> unchecked) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (TopicDescription topic : ListedTopics.all(cluster, admin)) {
      for (PartitionDescription state : topic.partitions()) {
        TopicPartition partition = new TopicPartition(topic.name(), state.partition());
        if (state.hasLeader()) {
          partitions.add(partition);
        } else {
          unchecked.add(partition.toString());
        }
      }
    }
    return partitions;
  }

  private static List<HangingTransaction> open(
      Admin admin,
      ClusterOptions cluster,
      List<TopicPartition> partitions,
      long before,
      Set<String> unchecked) {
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
                    .ifPresentOrElse(
                        found -> producers.put(partition, found),
                        () -> unchecked.add(partition.toString())));
    producers.forEach(
        (partition, each) ->
            each.stream()
                .filter(PartitionProducer::hasTransaction)
                .filter(producer -> producer.lastTimestamp() < before)
                .forEach(producer -> open.add(new HangingTransaction(partition, producer))));
    return open;
  }
}
