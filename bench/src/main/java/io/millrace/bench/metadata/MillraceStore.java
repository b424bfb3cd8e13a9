package io.millrace.bench.metadata;

import io.millrace.bench.cluster.Cluster;
import io.millrace.client.Admin;
import io.millrace.client.ConfigChange;
import io.millrace.client.ConfigResource;
import io.millrace.concurrent.Clock;
import io.millrace.concurrent.LoopFailureHandler;
import io.millrace.concurrent.ThreadEventLoop;
import io.millrace.metadata.network.ControllerNetwork;
import io.millrace.metadata.publish.RemoteMetadataClient;
import io.millrace.metadata.quorum.VoterAddress;
import io.millrace.protocol.network.NetworkLoops;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Millrace's metadata quorum as a {@link Store}. A write changes a topic's config through a broker.
 * The watcher follows the quorum as brokers do.
 */
public final class MillraceStore implements Store {
  private static final String CONFIG = "delete.retention.ms";
  private static final int WATCHER_ID = 100;

  private final Cluster cluster;
  private final Admin admin;
  private final NetworkLoops network = new NetworkLoops("watcher-network", 1);
  private final ThreadEventLoop loop =
      new ThreadEventLoop("watcher", Clock.system(), LoopFailureHandler::log);
  private final RemoteMetadataClient follower;

  /** Takes over a cluster that has not started yet. */
  public MillraceStore(Cluster cluster) {
    this.cluster = cluster;
    this.admin = Admin.builder().bootstrapServers(cluster.clients().bootstrap()).build();
    var voters =
        IntStream.rangeClosed(1, cluster.size())
            .mapToObj(id -> new VoterAddress(id, "127.0.0.1", cluster.controllerPort(id)))
            .toList();
    this.follower =
        new RemoteMetadataClient(
            WATCHER_ID,
            voters,
            changed -> {},
            new ControllerNetwork(network, null),
            loop,
            Clock.system(),
            Duration.ofSeconds(10));
  }

  @Override
  public void start(LongConsumer watcher) throws Exception {
    cluster.format();
    cluster.start();
    for (int key = 0; key < KEYS; key++) {
      cluster.clients().createOnce("key-" + key, 1, 1);
    }
    var watched = io.millrace.metadata.image.ConfigResource.topic("key-0");
    follower.addListener(
        (delta, image) -> {
          String value = image.configs().get(watched, CONFIG);
          if (value != null) {
            watcher.accept(Long.parseLong(value));
          }
        });
    follower.start();
  }

  @Override
  public void write(int key, long value) throws Exception {
    var change =
        Map.of(
            ConfigResource.topic("key-" + key),
            List.of(ConfigChange.set(CONFIG, Long.toString(value))));
    for (var result : admin.alterConfigs(change, false).values()) {
      result.get();
    }
  }

  @Override
  public void close() {
    try (cluster;
        admin;
        network;
        loop) {
      follower.close();
    }
  }
}
