package io.millrace.client.report;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Collects answers without letting one broker that has just failed delay a whole report. */
public final class PartialAnswers {
  private static final long WAIT_MS = 3_000;

  private PartialAnswers() {}

  /** The answers that succeed in time. All share one deadline. */
  public static <K, T> CompletableFuture<Map<K, T>> of(Map<K, CompletableFuture<T>> answers) {
    Map<K, T> arrived = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            answers.entrySet().stream()
                .map(one -> one.getValue().thenAccept(value -> arrived.put(one.getKey(), value)))
                .toArray(CompletableFuture[]::new))
        .orTimeout(WAIT_MS, TimeUnit.MILLISECONDS)
        .handle((done, failure) -> Map.copyOf(arrived));
  }
}
