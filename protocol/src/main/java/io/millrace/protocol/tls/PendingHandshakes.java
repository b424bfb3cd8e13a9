package io.millrace.protocol.tls;

import io.millrace.concurrent.Clock;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits the connections of a port that have not finished their handshake. At the limit, a new
 * connection replaces the oldest one if that is at least a second old. So slow peers cannot lock
 * others out, and a burst of legitimate ones still makes progress. Thread-safe.
 */
public final class PendingHandshakes {
  private static final long PROTECTED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Pending(long sinceNanos, Runnable displace) {}

  private final int limit;
  private final Duration timeout;
  private final Clock clock;
  private final Map<Channel, Pending> byAge = new LinkedHashMap<>(); // guarded by this

  /**
   * @param timeout how long a handshake may take
   */
  public PendingHandshakes(int limit, Duration timeout, Clock clock) {
    this.limit = limit;
    this.timeout = timeout;
    this.clock = clock;
  }

  /**
   * @param displace runs on the channel's loop if a newer connection takes its place
   * @return false if there is no room
   */
  public synchronized boolean add(Channel channel, Runnable displace) {
    long now = clock.monotonicNanos();
    if (byAge.size() >= limit) {
      Map.Entry<Channel, Pending> oldest = byAge.entrySet().iterator().next();
      if (now - oldest.getValue().sinceNanos < PROTECTED_NANOS) {
        return false;
      }
      oldest.getKey().eventLoop().execute(oldest.getValue().displace);
      byAge.remove(oldest.getKey());
    }
    byAge.put(channel, new Pending(now, displace));
    return true;
  }

  public synchronized void remove(Channel channel) {
    byAge.remove(channel);
  }

  public synchronized int size() {
    return byAge.size();
  }

  int limit() {
    return limit;
  }

  public Duration timeout() {
    return timeout;
  }
}
