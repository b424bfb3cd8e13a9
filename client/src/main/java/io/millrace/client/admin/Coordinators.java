package io.millrace.client.admin;

import io.millrace.client.BrokerInfo;
import io.millrace.client.MillraceException;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.FindCoordinatorResponse.Coordinator;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds the coordinators of many groups or transactional ids with one request to any broker. Does
 * not cache or retry, unlike {@code CoordinatorLookup}. Runs on the client's loop.
 */
final class Coordinators {

  private Coordinators() {}

  /**
   * The coordinator of a key, or why it is unknown. One of the two is null.
   *
   * @param failure retriable while the internal topic is being created or has no leader
   */
  record Found(@Nullable BrokerInfo coordinator, @Nullable MillraceException failure) {}

  /** Looks up all keys with one request; the result has an entry for every key. */
  static CompletableFuture<Map<String, Found>> find(
      ClusterClient cluster, CoordinatorKind kind, Collection<String> keys, long timeoutNanos) {
    List<String> asked = List.copyOf(keys);
    FindCoordinatorRequest request =
        FindCoordinatorRequest.builder().keyType(kind.code()).coordinatorKeys(asked).build();
    return cluster
        .askAny(request, timeoutNanos)
        .thenApply(answer -> found((FindCoordinatorResponse) answer, kind, asked));
  }

  private static Map<String, Found> found(
      FindCoordinatorResponse answer, CoordinatorKind kind, List<String> asked) {
    Map<String, Found> found = new HashMap<>();
    for (Coordinator each : answer.coordinators()) {
      found.put(each.key(), found(each, kind));
    }
    for (String key : asked) {
      found.computeIfAbsent(
          key,
          missing ->
              failed(
                  ErrorCode.UNKNOWN_SERVER_ERROR,
                  kind.name(missing),
                  "missing in the broker's response"));
    }
    return found;
  }

  private static Found found(Coordinator each, CoordinatorKind kind) {
    ErrorCode error = ErrorCode.forCode(each.errorCode());
    if (error == ErrorCode.NONE) {
      return new Found(new BrokerInfo(each.nodeId(), each.host(), each.port(), null), null);
    }
    String message = each.errorMessage();
    return failed(error, kind.name(each.key()), message == null ? error.message() : message);
  }

  private static Found failed(ErrorCode error, String what, String reason) {
    return new Found(
        null,
        new MillraceException(error, "no coordinator of " + what + ": " + error + ": " + reason));
  }
}
