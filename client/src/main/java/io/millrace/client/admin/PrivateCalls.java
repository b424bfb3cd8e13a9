package io.millrace.client.admin;

import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.client.network.LinkUse;
import io.millrace.protocol.message.PrivateRequest;
import io.millrace.protocol.message.PrivateResponse;
import io.millrace.protocol.message.ResponseMessage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends the requests of Millrace's own APIs, with retries until the timeout. An error in the answer
 * fails the future, and so does a broker that is too old for the request. Any thread; continues on
 * the loop.
 */
record PrivateCalls(ClusterClient cluster, long timeoutNanos) {

  /** For a read, which a second broker gets as well if the first is slow. */
  <R extends PrivateResponse> CompletableFuture<R> askAny(PrivateRequest request, Class<R> answer) {
    return call(request, answer, () -> cluster.askAny(request, requestNanos()));
  }

  /** For a change. It is sent again if its answer is lost. */
  <R extends PrivateResponse> CompletableFuture<R> sendToAny(
      PrivateRequest request, Class<R> answer) {
    return call(request, answer, () -> cluster.sendToAny(request, requestNanos()));
  }

  <R extends PrivateResponse> CompletableFuture<R> sendTo(
      int broker, PrivateRequest request, Class<R> answer) {
    return call(
        request, answer, () -> cluster.send(broker, LinkUse.REQUESTS, request, requestNanos()));
  }

  /** For a read that the broker holds, so that it must not share a connection with others. */
  <R extends PrivateResponse> CompletableFuture<R> watch(PrivateRequest request, Class<R> answer) {
    return call(request, answer, () -> cluster.sendToAny(LinkUse.WATCHES, request, requestNanos()));
  }

  private <R extends PrivateResponse> CompletableFuture<R> call(
      PrivateRequest request, Class<R> type, Supplier<CompletableFuture<ResponseMessage>> send) {
    String api = request.apiKey().apiName();
    String operation = Character.toLowerCase(api.charAt(0)) + api.substring(1);
    return Attempts.run(
        cluster,
        operation,
        timeoutNanos,
        () -> send.get().thenApply(answer -> checked(type.cast(answer), operation)));
  }

  private static <R extends PrivateResponse> R checked(R answer, String operation) {
    Answers.require(answer.errorCode(), answer.errorMessage(), operation);
    return answer;
  }

  private long requestNanos() {
    return cluster.config().requestTimeout().toNanos();
  }
}
