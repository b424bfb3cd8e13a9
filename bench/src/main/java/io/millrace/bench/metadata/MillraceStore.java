package io.millrace.bench.metadata;

import io.millrace.bench.cluster.Cluster;
import io.millrace.concurrent.Clock;
import io.millrace.concurrent.LoopFailureHandler;
import io.millrace.concurrent.ThreadEventLoop;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.network.ControllerNetwork;
import io.millrace.metadata.publish.RemoteMetadataClient;
import io.millrace.metadata.quorum.VoterAddress;
import io.millrace.protocol.network.NetworkLoops;
import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Millrace's metadata quorum as a {@link Store}. A write changes a topic's config through a broker.
 * The watcher follows the quorum as brokers do.
 */
public final class MillraceStore implements WatchedStore {
  private static final int WATCHER_ID = 100;

  private final ConfigStore configs;
  private final NetworkLoops network = new NetworkLoops("watcher-network", 1);
  private final ThreadEventLoop loop =
      new ThreadEventLoop("watcher", Clock.system(), LoopFailureHandler::log);
  private final RemoteMetadataClient follower;

  /** Takes over a cluster that has not started yet. */
  public MillraceStore(Cluster cluster) {
    this.configs = new ConfigStore(cluster, 0);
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
  public void start() throws Exception {
    configs.start();
  }

  @Override
  public void watch(LongConsumer watcher) throws Exception {
    var watched = ConfigResource.topic("key-0");
    follower.addListener(
        (delta, image) -> {
          String value = image.configs().get(watched, ConfigStore.CONFIG);
          if (value != null && delta.configs().contains(watched)) {
            watcher.accept(Long.parseLong(value));
          }
        });
    follower.start();
  }

  @Override
  public void write(int client, int key, long value) throws Exception {
    configs.write(client, key, value);
  }

  @Override
  public void close() {
    try (configs;
        network;
        loop) {
      follower.close();
    }
  }
}
