package io.millrace.server.network;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The connections beyond a limit that stay open until their first request, because they may come
 * from brokers. Their number and their time are bounded. Any thread.
 */
final class ExcessConnections {
  static final int MAX_CONNECTIONS = 100;
  static final int MAX_SECONDS = 5;

  private record Waiting(InetAddress from, Runnable refuse, Future<?> deadline) {}

  private final Map<Channel, Waiting> oldestFirst = new LinkedHashMap<>(); // guarded by this

  /**
   * @param refuse closes the connection; it runs on the connection's loop
   */
  synchronized void add(Channel channel, InetAddress from, Runnable refuse) {
    if (oldestFirst.size() == MAX_CONNECTIONS) {
      displaceOne();
    }
    Future<?> deadline = channel.eventLoop().schedule(refuse, MAX_SECONDS, TimeUnit.SECONDS);
    oldestFirst.put(channel, new Waiting(from, refuse, deadline));
  }

  synchronized void remove(Channel channel) {
    Waiting waiting = oldestFirst.remove(channel);
    if (waiting != null) {
      waiting.deadline().cancel(false);
    }
  }

  /** The address with the most connections loses its oldest, so a flood displaces only itself. */
  private void displaceOne() {
    Map<InetAddress, Integer> counts = new HashMap<>();
    oldestFirst.values().forEach(one -> counts.merge(one.from(), 1, Integer::sum));
    int most = Collections.max(counts.values());
    var oldest =
        oldestFirst.entrySet().stream()
            .filter(one -> counts.getOrDefault(one.getValue().from(), 0) == most)
            .findFirst()
            .orElseThrow();
    oldest.getKey().eventLoop().execute(oldest.getValue().refuse());
    remove(oldest.getKey());
  }
}
