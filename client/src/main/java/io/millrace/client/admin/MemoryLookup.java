package io.millrace.client.admin;

import io.millrace.client.MemoryUse;
import io.millrace.protocol.message.DescribeMemoryRequest;
import io.millrace.protocol.message.DescribeMemoryResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Asks brokers about their memory budgets. Any thread; continues on the loop. */
final class MemoryLookup {
  private MemoryLookup() {}

  static Map<Integer, CompletableFuture<List<MemoryUse>>> describe(
      PrivateCalls calls, Collection<Integer> brokers) {
    var request = DescribeMemoryRequest.builder().build();
    Map<Integer, CompletableFuture<List<MemoryUse>>> answers = new HashMap<>();
    for (int broker : brokers) {
      answers.put(
          broker,
          calls
              .sendTo(broker, request, DescribeMemoryResponse.class)
              .thenApply(MemoryLookup::read));
    }
    return answers;
  }

  private static List<MemoryUse> read(DescribeMemoryResponse answer) {
    return answer.budgets().stream()
        .map(
            one ->
                new MemoryUse(
                    one.name(),
                    one.usedBytes(),
                    one.limitBytes(),
                    one.largestUser(),
                    one.largestUserBytes()))
        .toList();
  }
}
