package io.millrace.server;

import io.millrace.log.LogDirectory;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.protocol.Uuid;
import io.millrace.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a broker whose logs were restored from an older backup from registering while it could be
 * elected. A clean stop leaves the broker's registration beside the logs. If the metadata have a
 * later one, the broker has run since. See docs/design/replication.md.
 */
final class RestoreCheck implements NodeService {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreCheck.class);

  private record Run(long epoch, Uuid incarnation) {}

  private final int nodeId;
  private final DataDirectories directories;
  private final QuorumService quorum;

  RestoreCheck(int nodeId, DataDirectories directories, QuorumService quorum) {
    this.nodeId = nodeId;
    this.directories = directories;
    this.quorum = quorum;
  }

  /** Runs before the logs are opened, because that deletes the files of the clean stop. */
  @Override
  public void start() throws InterruptedException {
    Run stored = lastRun();
    if (stored == null) {
      return;
    }
    quorum.join();
    MetadataClient metadata = quorum.metadata().client();
    // The image may be from the backup too. An answer of the controller waits for its revision.
    while (!quorum.await(
        metadata.describeQuorum().handle((status, failure) -> failure == null), "the controller")) {
      LOG.info("waiting for the controller, node={}", nodeId);
    }
    BrokerImage registered = metadata.image().cluster().broker(nodeId);
    if (registered == null
        || quorum.metadata().isFromBeforeRecovery(registered.epoch()) // see RecoveryCheck
        || !registered.directory().equals(directories.directoryId())
        || registered.epoch() <= stored.epoch()
        || registered.incarnation().equals(stored.incarnation())) {
      return;
    }
    LOG.warn(
        "the logs are older than the last run of this broker, as after a restore, epochOfLogs={} lastEpoch={}",
        stored.epoch(),
        registered.epoch());
    quorum.await(
        ImageWait.until(metadata, image -> electablePartition(image) == null),
        "other brokers to take over partitions such as "
            + electablePartition(metadata.image())
            + ", because this node's logs are from an older backup. Start them; if a partition stays without a leader, see 'millrace leaders elect --help'. To use the backup and risk newer records, delete "
            + files().get(0)
            + " and restart");
  }

  private @Nullable String electablePartition(MetadataImage image) {
    for (TopicImage topic : image.topics().byName()) {
      for (PartitionImage state : topic.partitions()) {
        if (state.replicas().size() > 1 && isElectable(image, state)) {
          return topic.name() + "-" + state.partition();
        }
      }
    }
    return null;
  }

  /** An eligible replica may follow a leader, because it may stay eligible until it does. */
  private boolean isElectable(MetadataImage image, PartitionImage state) {
    return state.isr().contains(nodeId)
        || (state.eligible().contains(nodeId) && !image.cluster().isActive(state.leader()));
  }

  /** The newest of all directories, because one may have been offline. Null if it is not known. */
  private @Nullable Run lastRun() {
    if (directories.anyMissing() || !directories.unusable().isEmpty()) {
      return null;
    }
    Run last = null;
    for (Path file : files()) {
      Run run = read(file);
      if (run == null) {
        return null;
      }
      last = last == null || run.epoch() > last.epoch() ? run : last;
    }
    return last;
  }

  private static @Nullable Run read(Path file) {
    try {
      String[] words = Files.readString(file).trim().split(" ", -1);
      return words.length == 2 ? new Run(Long.parseLong(words[0]), Uuid.parse(words[1])) : null;
    } catch (IOException | IllegalArgumentException e) {
      return null; // usually after an unclean stop
    }
  }

  /** Runs after the logs are closed. */
  @Override
  public void stop() {
    MetadataImage image = quorum.image();
    BrokerImage self = image.cluster().broker(nodeId);
    // The only broker needs no check, and starts faster without it.
    if (self == null
        || self.epoch() != quorum.metadata().client().brokerEpoch()
        || image.cluster().brokers().size() == 1) {
      return;
    }
    byte[] run = (self.epoch() + " " + self.incarnation() + "\n").getBytes(StandardCharsets.UTF_8);
    for (Path file : files()) {
      try {
        if (Files.exists(file)) {
          DurableFiles.replace(file, run);
        }
      } catch (IOException e) {
        LOG.warn("cannot record this run of the broker, path={} reason={}", file, e.toString());
      }
    }
  }

  @Override
  public void kill() {}

  private List<Path> files() {
    return directories.paths().stream()
        .map(path -> path.resolve(LogDirectory.CLEAN_STOP_FILE))
        .toList();
  }
}
