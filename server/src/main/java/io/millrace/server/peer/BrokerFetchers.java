package io.millrace.server.peer;

import io.millrace.api.Internal;
import io.millrace.concurrent.EventLoop;
import io.millrace.replication.FetcherSource;
import io.millrace.replication.follower.LeaderEndpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Puts the fetchers of each leader and their connections on one network thread. Called on the
 * registry's loop.
 */
public final class BrokerFetchers implements FetcherSource {
  private final BrokerDialer brokers;
  private final Duration timeout;

  private final ReplicaFetchMemory memory;
  private final Map<Integer, BrokerDialer> byLeader = new HashMap<>();

  public BrokerFetchers(BrokerDialer brokers, Duration timeout) {
    this(brokers, timeout, Long.MAX_VALUE);
  }

  /**
   * @param memoryBytes for the responses of all leaders together
   */
  @Internal
  public BrokerFetchers(BrokerDialer brokers, Duration timeout, long memoryBytes) {
    this.memory = new ReplicaFetchMemory(memoryBytes);
    this.brokers = brokers;
    this.timeout = timeout;
  }

  @Override
  public EventLoop loopFor(int leaderId) {
    return dialerFor(leaderId).network().nextLoop();
  }

  @Override
  public LeaderEndpoint connect(int leaderId) {
    return new BrokerEndpoint(leaderId, dialerFor(leaderId), timeout, memory);
  }

  private BrokerDialer dialerFor(int leaderId) {
    return byLeader.computeIfAbsent(leaderId, id -> brokers.pinned());
  }
}
