package io.millrace.server.handler.cluster;

import io.millrace.metadata.request.Result;
import io.millrace.server.network.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Collects the results of a request that is sent in parts, and whose response can have a general
 * error. Clients apply that error to all partitions, so it is used only if no part was answered.
 */
final class PartitionResults<T> {
  private final List<T> results = new ArrayList<>();
  private boolean anyAnswered;
  private Result lastFailure = Result.OK;

  void answered(List<T> part) {
    anyAnswered = true;
    results.addAll(part);
  }

  <E> void failed(List<E> part, Result failure, Function<E, T> resultOf) {
    lastFailure = failure;
    part.forEach(entry -> results.add(resultOf.apply(entry)));
  }

  Reply reply(Function<List<T>, Reply> byPartition, Function<Result, Reply> generalError) {
    return anyAnswered ? byPartition.apply(results) : generalError.apply(lastFailure);
  }
}
