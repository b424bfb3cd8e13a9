package io.millrace.server;

import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.network.Connection;
import io.millrace.protocol.network.ConnectionConfig;
import io.millrace.replication.follower.LeaderEndpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Connects a fetcher with another broker. A broker answers the requests of a connection in order,
 * so a fetch that waits would delay the next one. Each fetch in flight therefore has its own
 * connection.
 *
 * <p>Any thread; the lock is held for a few instructions.
 */
final class BrokerEndpoint implements LeaderEndpoint {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

  /** One connection, used by one fetch at a time. */
  private static final class Line {
    private CompletableFuture<Connection> connection;
    private boolean busy = true;

    Line(CompletableFuture<Connection> connection) {
      this.connection = connection;
    }

    boolean isBroken() {
      return connection.isCompletedExceptionally()
          || (connection.isDone() && !connection.join().isOpen());
    }
  }

  private final int leaderId;
  private final BrokerDialer brokers;
  private final ConnectionConfig config;
  private final Duration timeout;
  private final List<Line> lines = new ArrayList<>();
  private boolean closed;

  BrokerEndpoint(int leaderId, BrokerDialer brokers, Duration timeout) {
    this.leaderId = leaderId;
    this.brokers = brokers;
    this.timeout = timeout;
    this.config =
        ConnectionConfig.withClientId("broker-" + brokers.nodeId() + "-fetcher")
            .withConnectTimeout(CONNECT_TIMEOUT)
            .withMaxInFlight(1)
            .withSharedFrames();
  }

  @Override
  public CompletableFuture<FetchResponse> fetch(FetchRequest request) {
    Line line = take();
    if (line == null) {
      return CompletableFuture.failedFuture(new IllegalStateException("closed"));
    }
    return line.connection
        .thenCompose(connection -> connection.send(request, timeout))
        .thenApply(FetchResponse.class::cast)
        .whenComplete((response, failure) -> giveBack(line, failure != null));
  }

  private synchronized @Nullable Line take() {
    if (closed) {
      return null;
    }
    lines.removeIf(line -> !line.busy && line.isBroken());
    for (Line line : lines) {
      if (!line.busy) {
        line.busy = true;
        return line;
      }
    }
    Line line = new Line(brokers.connect(leaderId, config));
    lines.add(line);
    return line;
  }

  private synchronized void giveBack(Line line, boolean failed) {
    line.busy = false;
    if (failed || closed) {
      lines.remove(line);
      line.connection.thenAccept(Connection::close);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    // This also fails the fetches in flight, which then return their lines.
    lines.forEach(line -> line.connection.thenAccept(Connection::close));
    lines.removeIf(line -> !line.busy);
  }
}
