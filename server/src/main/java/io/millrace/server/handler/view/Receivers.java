package io.millrace.server.handler.view;

import io.millrace.server.handler.QueueView;
import io.millrace.server.network.Peer;
import io.millrace.server.network.RequestContext;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The receivers of this broker. Each lives as long as its connection. Any thread. */
final class Receivers {

  private static final long CHECK_INTERVAL_MS = 5_000;
  private static final int CLIENT_ID_CHARS = 19;

  private record Key(long connection, QueueView view) {}

  private final ViewContext broker;
  private final SecureRandom random = new SecureRandom();
  private final Map<Key, Receiver> byConnection = new ConcurrentHashMap<>();
  private final Map<String, Receiver> byMemberId = new ConcurrentHashMap<>();

  Receivers(ViewContext broker) {
    this.broker = broker;
  }

  @Nullable Receiver withId(String memberId) {
    return byMemberId.get(memberId);
  }

  /** Finds or creates a receiver; null if there are too many. Called on the connection's loop. */
  @Nullable Receiver of(RequestContext context, QueueView view) {
    Peer peer = context.peer();
    Key key = new Key(peer.id(), view);
    if (!byConnection.containsKey(key) && byConnection.size() < broker.maxReceivers()) {
      String memberId = newMemberId(Objects.requireNonNullElse(context.clientId(), ""));
      Receiver receiver = new Receiver(broker, view, memberId, peer);
      byConnection.put(key, receiver);
      byMemberId.put(memberId, receiver);
      peer.whenGone(key, () -> broker.shares().onDisconnected(view.groupId(), peer.id()));
      removeWhenClosed(peer, key, memberId);
    }
    return byConnection.get(key);
  }

  /** Polls, because no event reports a connection that this node has closed. */
  private void removeWhenClosed(Peer peer, Key key, String memberId) {
    if (peer.isOpen()) {
      broker.after(CHECK_INTERVAL_MS).thenRun(() -> removeWhenClosed(peer, key, memberId));
    } else {
      byConnection.remove(key);
      byMemberId.remove(memberId);
    }
  }

  /** Starts with the client id, so that operators see who holds a message. */
  private String newMemberId(String clientId) {
    String name = clientId.substring(0, Math.min(clientId.length(), CLIENT_ID_CHARS));
    return name.replaceAll("[^\\w.-]", "_") + "-" + Long.toHexString(random.nextLong());
  }
}
