package io.millrace.console.api;

import io.millrace.client.report.PartialAnswers;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Waits for calls to the cluster, which all end within the client's timeout. */
final class Calls {
  private Calls() {}

  /** The result of a call for one resource. */
  static <T> T only(Map<?, CompletableFuture<T>> answers) {
    return answers.values().iterator().next().join();
  }

  /** The result for each resource. Fails if one of them fails. */
  static <K, T> Map<K, T> all(Map<K, CompletableFuture<T>> answers) {
    Map<K, T> results = new HashMap<>();
    answers.forEach((key, answer) -> results.put(key, answer.join()));
    return results;
  }

  /** The result of a call that an answer can do without; empty if it fails or is slow. */
  static <T> Optional<T> optional(CompletableFuture<T> answer) {
    return PartialAnswers.of(Map.of("", answer)).join().values().stream().findAny();
  }
}
