package io.millrace.server.network;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The connections that have not logged in yet. At the limit the oldest is closed. Refusing the
 * newest instead would let idle connections lock everybody out. Any thread.
 */
final class PendingLogins {
  private final int limit;
  private final Set<Channel> oldestFirst = new LinkedHashSet<>(); // guarded by this

  PendingLogins(int limit) {
    this.limit = limit;
  }

  void add(Channel channel) {
    Channel oldest;
    synchronized (this) {
      oldestFirst.add(channel);
      if (oldestFirst.size() <= limit) {
        return;
      }
      oldest = oldestFirst.iterator().next();
      oldestFirst.remove(oldest);
    }
    SaslGate.close(
        oldest, "no login yet, and max.unauthenticated.connections=" + limit + " is reached");
  }

  synchronized void remove(Channel channel) {
    oldestFirst.remove(channel);
  }

  synchronized int size() {
    return oldestFirst.size();
  }
}
