package io.millrace.server.handler.transaction;

import io.millrace.protocol.ErrorCode;
import io.millrace.server.coordinator.LateRequests;
import io.millrace.server.network.Peer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Retries a request if its coordinator is not ready, or if the network may have delayed the request
 * ({@link LateRequests}). Most clients retry by themselves, but kafkajs abandons its producer. It
 * is one of the few clients that do not send their software name (KIP-511).
 *
 * <p>If the client has replaced the connection, the close arrives right after the last request. So
 * the request is not repeated if the connection is closed after a short time. A retry by the client
 * is better evidence, because the close can be lost and arrive later.
 */
final class SecondAttempt {
  private static final int PAUSE_MILLIS = 100;

  private SecondAttempt() {}

  /** Sends a request once or twice. On the connection's loop. */
  static <T> CompletableFuture<T> of(
      Peer peer, Supplier<CompletableFuture<T>> request, Function<T, Short> errorOf) {
    if (!peer.software().isEmpty()) {
      return request.get();
    }
    return request
        .get()
        .thenCompose(
            answer ->
                isTemporary(errorOf.apply(answer))
                    ? CompletableFuture.supplyAsync(
                            peer::isOpen,
                            CompletableFuture.delayedExecutor(
                                PAUSE_MILLIS, TimeUnit.MILLISECONDS, peer.loop()))
                        .thenCompose(
                            open ->
                                open ? request.get() : CompletableFuture.completedFuture(answer))
                    : CompletableFuture.completedFuture(answer));
  }

  /** Before version 2, TxnOffsetCommit has only the second code for both cases. */
  private static boolean isTemporary(short error) {
    return error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code()
        || error == ErrorCode.COORDINATOR_NOT_AVAILABLE.code();
  }
}
