package io.millrace.client.network;

import io.millrace.client.BrokerInfo;
import io.millrace.client.MillraceException;
import io.millrace.concurrent.Clock;
import io.millrace.concurrent.ConfinedTo;
import io.millrace.concurrent.EventLoop;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.protocol.network.ConnectionException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client's connections, at most one per broker address and use. Opened when needed. After a
 * failure, requests to the broker fail at once until the backoff has passed. All futures complete
 * on the client's loop and fail only with {@link MillraceException}.
 */
@ConfinedTo("the client's loop")
public final class BrokerPool {

  private static final Logger LOG = LoggerFactory.getLogger(BrokerPool.class);

  private final EventLoop loop;
  private final Clock clock;
  private final BrokerLinks links;
  private final Backoff reconnectBackoff;
  private final Map<Slot.Key, Slot> slots = new HashMap<>();
  private final FirstContact firstContact;
  private boolean closed;

  public BrokerPool(EventLoop loop, Clock clock, BrokerLinks links, Backoff reconnectBackoff) {
    this.loop = loop;
    this.clock = clock;
    this.links = links;
    this.reconnectBackoff = reconnectBackoff;
    this.firstContact = new FirstContact(loop, FirstContact::log);
  }

  /** Whether a request would fail at once because the broker failed a moment ago. */
  public boolean isBackingOff(BrokerInfo broker, LinkUse use) {
    Slot slot = slots.get(new Slot.Key(broker.host(), broker.port(), use));
    return slot != null && slot.isBackingOff(clock.monotonicNanos());
  }

  /** Sends a request to the broker, and connects first if necessary. */
  public CompletableFuture<ResponseMessage> send(
      BrokerInfo broker, LinkUse use, RequestMessage request, long timeoutNanos) {
    return send(broker, use, request, Short.MAX_VALUE, timeoutNanos);
  }

  /**
   * The same, in the highest common version, at most {@code maxVersion}. The timeout includes the
   * time to connect.
   */
  public CompletableFuture<ResponseMessage> send(
      BrokerInfo broker, LinkUse use, RequestMessage request, short maxVersion, long timeoutNanos) {
    assert loop.owns("send");
    CompletableFuture<ResponseMessage> answer = new CompletableFuture<>();
    if (closed) {
      answer.completeExceptionally(Failures.closed());
      return answer;
    }
    Slot slot =
        slots.computeIfAbsent(new Slot.Key(broker.host(), broker.port(), use), key -> new Slot());
    CompletableFuture<BrokerLink> connecting = slot.link(broker);
    long deadline = clock.monotonicNanos() + timeoutNanos;
    if (!connecting.isDone()) {
      EventLoop.Timer patience =
          loop.schedule(
              () ->
                  answer.completeExceptionally(
                      notConnected(broker, request, timeoutNanos, slot.lastFailure)),
              timeoutNanos);
      connecting.whenComplete((link, failure) -> patience.cancel());
    }
    onLoop(
        connecting,
        (link, connectFailure) -> {
          if (answer.isDone()) {
            return; // it took too long
          }
          if (link == null) {
            answer.completeExceptionally(Failures.of(connectFailure, broker, request));
            return;
          }
          long left = Math.max(1, deadline - clock.monotonicNanos());
          onLoop(
              sendOver(link, request, maxVersion, left),
              (response, failure) -> {
                if (failure != null) {
                  slot.noteFailure(link);
                  answer.completeExceptionally(Failures.of(failure, broker, request));
                } else {
                  answer.complete(response);
                }
              });
        });
    return answer;
  }

  private static MillraceException notConnected(
      BrokerInfo broker, RequestMessage request, long timeoutNanos, String lastFailure) {
    return Failures.of(
        new ConnectionException(
            ConnectionException.Kind.NOT_CONNECTED,
            "no connection within " + timeoutNanos / 1_000_000 + " ms" + lastFailure),
        broker,
        request);
  }

  /** A request that cannot be encoded fails permanently. */
  private static CompletableFuture<ResponseMessage> sendOver(
      BrokerLink link, RequestMessage request, short maxVersion, long timeoutNanos) {
    try {
      return link.send(request, maxVersion, timeoutNanos);
    } catch (RuntimeException broken) {
      return CompletableFuture.failedFuture(
          new MillraceException(
              ErrorCode.INVALID_REQUEST, request.apiKey() + " cannot be sent: " + broken, broken));
    } catch (Error shortage) {
      return CompletableFuture.failedFuture(shortage);
    }
  }

  /** Closes all connections; requests in flight fail. */
  public void close() {
    assert loop.owns("close");
    closed = true;
    firstContact.end();
    slots.values().forEach(Slot::close);
    slots.clear();
    links.close();
  }

  private <T> void onLoop(
      CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> then) {
    future.whenComplete(
        (result, failure) -> {
          if (loop.inEventLoop()) {
            then.accept(result, failure);
            return;
          }
          try {
            loop.execute(() -> then.accept(result, failure));
          } catch (RejectedExecutionException ended) {
            LOG.debug("response after the client was closed loop={}", loop.name());
          }
        });
  }

  /** One connection of the pool: disconnected, connecting, or connected. */
  private final class Slot {

    private record Key(String host, int port, LinkUse use) {}

    private @Nullable CompletableFuture<BrokerLink> current;
    private int failures;
    private long notBeforeNanos;

    /** The end of an error message: why the last attempt to connect failed, or empty. */
    private String lastFailure = "";

    boolean isBackingOff(long nowNanos) {
      return current == null && failures > 0 && notBeforeNanos - nowNanos > 0;
    }

    CompletableFuture<BrokerLink> link(BrokerInfo broker) {
      CompletableFuture<BrokerLink> existing = current;
      if (existing != null && isUsable(existing)) {
        return existing;
      }
      current = null;
      if (isBackingOff(clock.monotonicNanos())) {
        return CompletableFuture.failedFuture(
            new ConnectionException(
                ConnectionException.Kind.NOT_CONNECTED,
                "no connection after "
                    + failures
                    + " attempts; waiting before the next one"
                    + lastFailure));
      }
      CompletableFuture<BrokerLink> connecting = new CompletableFuture<>();
      current = connecting;
      firstContact.connecting(broker);
      onLoop(
          links.connect(broker.host(), broker.port()),
          (link, failure) -> connected(broker, connecting, link, failure));
      return connecting;
    }

    private void connected(
        BrokerInfo broker,
        CompletableFuture<BrokerLink> connecting,
        @Nullable BrokerLink link,
        @Nullable Throwable failure) {
      if (link != null) {
        if (closed) {
          link.close();
          connecting.completeExceptionally(Failures.closed());
          return;
        }
        LOG.debug("connected broker={}", broker);
        firstContact.end();
        failures = 0;
        lastFailure = "";
        connecting.complete(link);
        return;
      }
      failures++;
      notBeforeNanos = clock.monotonicNanos() + reconnectBackoff.nanosAfter(failures);
      current = null;
      LOG.debug("cannot connect broker={} failures={}", broker, failures, failure);
      Throwable reason = failure == null ? Failures.closed() : failure;
      lastFailure = " (last attempt: " + Failures.of(reason).getMessage() + ")";
      firstContact.failed(broker, reason);
      connecting.completeExceptionally(reason);
    }

    private boolean isUsable(CompletableFuture<BrokerLink> candidate) {
      return !candidate.isDone()
          || (!candidate.isCompletedExceptionally() && candidate.join().isOpen());
    }

    /** A link that breaks at its first request also causes a backoff. */
    void noteFailure(BrokerLink link) {
      CompletableFuture<BrokerLink> now = current;
      boolean isCurrent =
          now != null && now.isDone() && !now.isCompletedExceptionally() && now.join() == link;
      if (isCurrent && !link.isOpen()) {
        current = null;
        failures++;
        notBeforeNanos = clock.monotonicNanos() + reconnectBackoff.nanosAfter(failures);
      }
    }

    void close() {
      CompletableFuture<BrokerLink> now = current;
      current = null;
      if (now != null) {
        now.whenComplete(
            (link, failure) -> {
              if (link != null) {
                link.close();
              }
            });
      }
    }
  }
}
