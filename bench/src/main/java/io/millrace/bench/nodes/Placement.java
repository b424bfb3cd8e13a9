package io.millrace.bench.nodes;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/** The leader and the replicas of each partition at one moment. */
record Placement(List<Integer> leaders, List<List<Integer>> replicas) {
  static Placement of(LargeCluster cluster) throws InterruptedException, ExecutionException {
    List<TopicPartitionInfo> all = cluster.describe().toList();
    return new Placement(
        all.stream().map(one -> one.leader() == null ? -1 : one.leader().id()).toList(),
        all.stream().map(one -> one.replicas().stream().map(Node::id).toList()).toList());
  }

  boolean isCopying() {
    return replicas.stream().anyMatch(brokers -> brokers.size() > LargeCluster.REPLICAS);
  }

  /**
   * The share of the records that the busiest leader gets.
   *
   * @param turns the partition of each record
   */
  double busiestShare(List<Integer> turns) {
    Map<Integer, Long> byLeader =
        turns.stream().collect(Collectors.groupingBy(leaders::get, Collectors.counting()));
    return (double) Collections.max(byLeader.values()) / turns.size();
  }

  /**
   * A lower bound of {@link #busiestShare} for any choice of leaders. Each set of brokers must
   * divide among itself the partitions that have no replica elsewhere.
   */
  double bestShare(List<Integer> turns) {
    List<Integer> brokers = replicas.stream().flatMap(List::stream).distinct().toList();
    double bound = 0;
    for (int bits = 1; bits < 1 << brokers.size(); bits++) {
      List<Integer> some = subset(brokers, bits);
      long confined = turns.stream().map(replicas::get).filter(some::containsAll).count();
      bound = Math.max(bound, (double) confined / some.size());
    }
    return bound / turns.size();
  }

  private static List<Integer> subset(List<Integer> all, int bits) {
    return IntStream.range(0, all.size())
        .filter(i -> (bits & (1 << i)) != 0)
        .mapToObj(all::get)
        .toList();
  }
}
