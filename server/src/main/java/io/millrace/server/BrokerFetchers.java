package io.millrace.server;

import io.millrace.concurrent.EventLoop;
import io.millrace.replication.FetcherSource;
import io.millrace.replication.follower.LeaderEndpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each source broker's fetcher its thread and its connections. Called on the registry's loop.
 */
final class BrokerFetchers implements FetcherSource {
  private final BrokerDialer brokers;
  private final Duration timeout;
  private final Loops loops;
  private final Map<Integer, EventLoop> byLeader = new HashMap<>();

  BrokerFetchers(BrokerDialer brokers, Duration timeout, Loops loops) {
    this.brokers = brokers;
    this.timeout = timeout;
    this.loops = loops;
  }

  @Override
  public EventLoop loopFor(int leaderId) {
    // Kept when the fetcher goes: the same broker leads again sooner or later.
    return byLeader.computeIfAbsent(leaderId, id -> loops.start("fetcher-" + id));
  }

  @Override
  public LeaderEndpoint connect(int leaderId) {
    return new BrokerEndpoint(leaderId, brokers, timeout);
  }
}
