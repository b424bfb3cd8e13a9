package io.millrace.protocol.network;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.message.ResponseMessage;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One request that waits for its answer. Confined to the channel's loop, except for the future. */
final class PendingRequest {

  final ApiKey key;
  final short version;
  final int correlationId;
  final boolean expectsAnswer;

  /** Login requests bypass the requests held for the login, and do not count as in flight. */
  final boolean isForLogin;

  final CompletableFuture<ResponseMessage> future = new CompletableFuture<>();
  long timeoutNanos;
  private @Nullable ScheduledFuture<?> timeout;

  PendingRequest(
      ApiKey key, short version, int correlationId, boolean expectsAnswer, boolean isForLogin) {
    this.isForLogin = isForLogin;
    this.key = key;
    this.version = version;
    this.correlationId = correlationId;
    this.expectsAnswer = expectsAnswer;
  }

  void timeout(ScheduledFuture<?> scheduled) {
    this.timeout = scheduled;
  }

  void cancelTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
      timeout = null;
    }
  }

  /**
   * Completes the request, or releases the records of the answer if the request has already ended.
   */
  void complete(ResponseMessage response) {
    if (!future.complete(response)) {
      response.release();
    }
  }

  @Override
  public String toString() {
    return key.apiName() + " v" + version + " correlationId=" + correlationId;
  }
}
