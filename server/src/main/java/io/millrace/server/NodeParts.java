package io.millrace.server;

import io.millrace.concurrent.Clock;
import io.millrace.metadata.MetadataNode;
import io.millrace.protocol.network.NetworkLoops;
import io.millrace.server.config.Endpoint;
import io.millrace.server.coordinator.group.GroupCoordinator;
import io.millrace.server.metrics.ServerMetrics;
import io.millrace.server.network.NettyServer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a node that have been started. {@link #stop} stops them, also after an incomplete
 * start. Used by one thread at a time: first the start thread, then the stop thread.
 */
final class NodeParts {
  private static final Logger LOG = LoggerFactory.getLogger(NodeParts.class);
  private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(6);
  // Longer than an election of the controller, but short if all nodes stop together.
  private static final long HAND_OVER_ANSWER_SECONDS = 3;
  private static final long STEP_SECONDS = 20;

  private final ServerMetrics metrics = new ServerMetrics();
  private final boolean controlledShutdown;
  private final Loops loops;
  private final Clock clock;
  private List<Endpoint> bound = List.of();
  private @Nullable NettyServer server;
  private @Nullable MetadataNode metadata;
  private @Nullable BrokerRuntime broker;
  private boolean registered;
  private AutoCloseable jmx = () -> {};
  private AutoCloseable lock = () -> {};
  private boolean stopped;

  NodeParts(Loops loops, Clock clock, boolean controlledShutdown) {
    this.clock = clock;
    this.loops = loops;
    this.controlledShutdown = controlledShutdown;
  }

  ServerMetrics metrics() {
    return metrics;
  }

  List<Endpoint> bound() {
    return bound;
  }

  void server(NettyServer newServer) {
    server = newServer;
  }

  NetworkLoops network() {
    return Objects.requireNonNull(server, "the ports are bound first").loops();
  }

  void bound(List<Endpoint> endpoints) {
    bound = List.copyOf(endpoints);
  }

  void lock(AutoCloseable directoryLock) {
    lock = directoryLock;
  }

  void metadata(MetadataNode newMetadata) {
    metadata = newMetadata;
  }

  MetadataNode metadata() {
    return Objects.requireNonNull(metadata, "the metadata is started first");
  }

  void broker(BrokerRuntime newBroker) {
    broker = newBroker;
  }

  GroupCoordinator groups() {
    return Objects.requireNonNull(broker, "not a broker").groups();
  }

  void registered() {
    registered = true;
  }

  /** Called after the start was reported, so the node may already be stopping. */
  synchronized void jmx(AutoCloseable registration) {
    if (stopped) {
      closeQuietly(registration);
    } else {
      jmx = registration;
    }
  }

  private synchronized void closeJmx() {
    stopped = true;
    closeQuietly(jmx);
  }

  private static void closeQuietly(AutoCloseable registration) {
    try {
      registration.close();
    } catch (Exception e) {
      LOG.debug("cannot release a resource", e);
    }
  }

  /** Stops all parts, in order. Blocks. */
  void stop() {
    closeJmx();
    if (registered && controlledShutdown) {
      handOver();
    }
    if (server != null) {
      server.disconnect();
    }
    if (broker != null) {
      await("end roles", broker.endRoles());
    }
    if (server != null) {
      server.close();
    }
    // The logs are marked as clean first, so that a slow quorum does not cause a recovery.
    if (broker != null) {
      await("flush and close logs", broker.closeLogs());
    }
    closeMetadata();
    await("end threads", loops.stop());
  }

  private void closeMetadata() {
    if (metadata != null) {
      metadata.close();
    }
    closeQuietly(lock);
  }

  /** Releases everything without telling other nodes. Blocks for a moment. */
  void kill() {
    closeJmx();
    if (server != null) {
      server.close();
    }
    if (broker != null) {

      await("end roles", broker.endRoles());
      broker.abandonLogs();
    }
    closeMetadata();
    await("end threads", loops.stop());
  }

  private void handOver() {
    long deadline = clock.monotonicNanos() + HAND_OVER_NANOS;
    LOG.info("moving partition leaders to other brokers");
    try {
      int remaining = Integer.MAX_VALUE;
      while (remaining > 0 && clock.monotonicNanos() - deadline < 0) {
        int now =
            metadata()
                .client()
                .controlledShutdown()
                .get(HAND_OVER_ANSWER_SECONDS, TimeUnit.SECONDS)
                .remaining();
        if (now >= remaining) {
          LOG.info("some partitions have no other in-sync replica, partitions={}", now);
          return;
        }
        remaining = now;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException e) {
      LOG.info("stopping without moving partition leaders, because no controller answers");
    } catch (Exception e) {
      LOG.warn(
          "cannot move partition leaders, other brokers take over when the connection closes: {}",
          e.toString());
    }
  }

  private static void await(String what, CompletableFuture<Void> step) {
    try {
      step.get(STEP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      LOG.warn("a shutdown step did not finish, continuing: step={} reason={}", what, e.toString());
    }
  }
}
