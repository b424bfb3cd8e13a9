package io.millrace.client.admin;

import io.millrace.client.BrokerClock;
import io.millrace.protocol.message.AcceptClockRequest;
import io.millrace.protocol.message.AcceptClockResponse;
import io.millrace.protocol.message.DescribeClockRequest;
import io.millrace.protocol.message.DescribeClockResponse;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Shows and accepts the clocks of brokers. Any thread; continues on the loop. */
record ClockOperations(PrivateCalls calls) {
  Map<Integer, CompletableFuture<BrokerClock>> describe(Collection<Integer> brokers) {
    var request = DescribeClockRequest.builder().build();
    return each(
        brokers,
        broker ->
            calls
                .sendTo(broker, request, DescribeClockResponse.class)
                .thenApply(ClockOperations::read));
  }

  Map<Integer, CompletableFuture<Void>> accept(Collection<Integer> brokers) {
    var request = AcceptClockRequest.builder().build();
    return each(
        brokers,
        broker ->
            calls.sendTo(broker, request, AcceptClockResponse.class).thenAccept(answer -> {}));
  }

  private static <T> Map<Integer, T> each(Collection<Integer> brokers, Function<Integer, T> call) {
    Map<Integer, T> answers = new TreeMap<>();
    brokers.forEach(broker -> answers.computeIfAbsent(broker, call));
    return answers;
  }

  private static BrokerClock read(DescribeClockResponse answer) {
    return new BrokerClock(
        Instant.ofEpochMilli(answer.wallMs()),
        answer.expiryMs() == 0 ? null : Instant.ofEpochMilli(answer.expiryMs()),
        answer.doubt().isEmpty() ? null : answer.doubt());
  }
}
