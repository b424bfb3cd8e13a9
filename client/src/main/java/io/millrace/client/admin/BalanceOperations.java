package io.millrace.client.admin;

import io.millrace.client.ClusterBalance;
import io.millrace.protocol.message.DescribeBalanceRequest;
import io.millrace.protocol.message.DescribeBalanceResponse;
import io.millrace.protocol.message.DescribeBalanceResponse.DescribedLeaderMove;
import io.millrace.protocol.message.DescribeBalanceResponse.DescribedLoad;
import io.millrace.protocol.message.UnpinTopicRequest;
import io.millrace.protocol.message.UnpinTopicResponse;
import java.util.concurrent.CompletableFuture;

/** The requests about automatic balancing. Any thread; continues on the loop. */
record BalanceOperations(PrivateCalls calls) {
  CompletableFuture<ClusterBalance> describe() {
    return calls
        .askAny(DescribeBalanceRequest.builder().build(), DescribeBalanceResponse.class)
        .thenApply(
            answer ->
                new ClusterBalance(
                    answer.brokers().stream().map(BalanceOperations::load).toList(),
                    answer.stalls(),
                    answer.leaderMoves().stream().map(BalanceOperations::leaderMove).toList()));
  }

  CompletableFuture<Integer> unpin(String topic, boolean validateOnly) {
    return calls
        .sendToAny(new UnpinTopicRequest(topic, validateOnly), UnpinTopicResponse.class)
        .thenApply(UnpinTopicResponse::partitions);
  }

  private static ClusterBalance.BrokerLoad load(DescribedLoad load) {
    return new ClusterBalance.BrokerLoad(
        load.broker(),
        load.diskPercent() < 0 ? null : load.diskPercent(),
        load.bytesPerSecond() < 0 ? null : load.bytesPerSecond());
  }

  private static ClusterBalance.LeaderMove leaderMove(DescribedLeaderMove move) {
    return new ClusterBalance.LeaderMove(
        move.topic(), move.partition(), move.from(), move.to(), move.reason(), move.timeMs());
  }
}
