package io.millrace.bench.metadata;

import io.millrace.bench.cluster.Ports;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/** Apache ZooKeeper, with the settings of its sample file and a persistent watch. */
public final class ZooKeeperStore implements WatchedStore {
  private final Ensemble nodes;
  private final List<String> addresses = Ensemble.addresses();
  private final List<ZooKeeper> sessions = new ArrayList<>();

  /**
   * Written values whose watch event has not arrived yet. ZooKeeper's events carry no value, and
   * the extra read that a real watcher would need is not measured.
   */
  private final Queue<Long> unseen = new ConcurrentLinkedQueue<>();

  public ZooKeeperStore(Path scratch) throws IOException {
    nodes = new Ensemble(scratch);
  }

  @Override
  public void start() throws Exception {
    var settings =
        new StringBuilder("tickTime=2000\ninitLimit=10\nsyncLimit=5\nadmin.enableServer=false\n");
    for (int node = 0; node < Ensemble.SIZE; node++) {
      settings.append(
          "server.%d=127.0.0.1:%d:%d;%s\n"
              .formatted(node + 1, Ports.next(), Ports.next(), addresses.get(node)));
    }
    for (int node = 0; node < Ensemble.SIZE; node++) {
      Path directory = nodes.directory(node);
      Files.writeString(directory.resolve("myid"), Integer.toString(node + 1));
      Path config =
          Files.writeString(directory.resolve("zoo.cfg"), settings + "dataDir=" + directory);
      nodes.launch(
          Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-Xmx1g",
          "-cp",
          System.getProperty("java.class.path"),
          "org.apache.zookeeper.server.quorum.QuorumPeerMain",
          config.toString());
    }
    var open = Collections.singletonList(new ACL(ZooDefs.Perms.ALL, new Id("world", "anyone")));
    for (int key = 0; key < KEYS; key++) {
      connect().create("/key-" + key, new byte[0], open, CreateMode.PERSISTENT);
    }
  }

  @Override
  public void watch(LongConsumer watcher) throws Exception {
    connect()
        .addWatch(
            "/key-0",
            event -> {
              if (event.getType() == EventType.NodeDataChanged) {
                watcher.accept(unseen.remove());
              }
            },
            AddWatchMode.PERSISTENT);
  }

  private ZooKeeper connect() throws Exception {
    var session = new ZooKeeper(String.join(",", addresses), 40_000, event -> {});
    sessions.add(session);
    nodes.await("ZooKeeper", () -> session.getState().isConnected());
    return session;
  }

  @Override
  public void write(int client, int key, long value) throws Exception {
    if (key == 0) {
      unseen.add(value);
    }
    sessions
        .get(client)
        .setData("/key-" + key, ByteBuffer.allocate(Long.BYTES).putLong(value).array(), -1);
  }

  @Override
  public void close() {
    try (nodes) {
      for (ZooKeeper session : sessions) {
        session.close();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
