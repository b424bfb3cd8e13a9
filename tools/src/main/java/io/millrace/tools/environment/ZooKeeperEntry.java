package io.millrace.tools.environment;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.Stat;

/**
 * A node's address in the ZooKeeper of an older compose file, as one ephemeral znode. In such a
 * file, nothing else tells which brokers belong together, or which of them {@code kafka-topics
 * --zookeeper} means. A node works without the entry. A daemon thread makes the calls.
 */
public final class ZooKeeperEntry {
  private static final int SESSION_TIMEOUT_MS = 6_000;
  private static final long POLL_MS = 1_000;

  private interface Poll {
    void run(ZooKeeper session) throws KeeperException, InterruptedException;
  }

  private final String servers;
  private final String path;
  private volatile Optional<String> otherOwner = Optional.empty();

  /**
   * @param connect the value of {@code zookeeper.connect}
   */
  ZooKeeperEntry(String connect) {
    servers = connect.replaceFirst("/.*", "");
    // Only Kafka would create the directory of a chroot.
    path = "/millrace" + connect.substring(servers.length()).replace('/', '-');
  }

  /** Waits for the address of a node. */
  public static Optional<String> read(String connect, Duration wait) {
    ZooKeeperEntry entry = new ZooKeeperEntry(connect);
    CompletableFuture<Optional<String>> found = new CompletableFuture<>();
    entry.repeat(session -> found.complete(Optional.of(entry.address(session))));
    return found.completeOnTimeout(Optional.empty(), wait.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  /** False if ZooKeeper was removed from the file. */
  boolean hasKnownHost() {
    try {
      return new ConnectStringParser(servers)
          .getServerAddresses().stream()
              .anyMatch(one -> !new InetSocketAddress(one.getHostString(), 0).isUnresolved());
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  /**
   * Takes the entry whenever it is free, for as long as this process runs.
   *
   * @return the address of another node, if that still has the entry after the wait
   */
  Optional<String> claim(String address, Duration wait) {
    CompletableFuture<Boolean> owned = new CompletableFuture<>();
    repeat(
        session -> {
          Stat entry = session.exists(path, false);
          if (entry != null && entry.getEphemeralOwner() != session.getSessionId()) {
            otherOwner = Optional.of(address(session));
            return;
          }
          if (entry == null) {
            session.create(
                path, address.getBytes(UTF_8), ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.EPHEMERAL);
          }
          owned.complete(true);
        });
    return owned.completeOnTimeout(false, wait.toMillis(), TimeUnit.MILLISECONDS).join()
        ? Optional.empty()
        : otherOwner;
  }

  private String address(ZooKeeper session) throws KeeperException, InterruptedException {
    return new String(
        Objects.requireNonNullElse(session.getData(path, false, null), new byte[0]), UTF_8);
  }

  private void repeat(Poll poll) {
    Thread thread = new Thread(() -> pollForever(poll), "zookeeper-entry");
    thread.setDaemon(true);
    thread.start();
  }

  private void pollForever(Poll poll) {
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
    try {
      while (true) {
        ZooKeeper session = new ZooKeeper(servers, SESSION_TIMEOUT_MS, event -> {}, config);
        while (session.getState().isAlive()) {
          try {
            poll.run(session);
          } catch (KeeperException unavailable) {
            otherOwner = Optional.empty(); // unknown until the next answer
          }
          Thread.sleep(POLL_MS);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
