package io.millrace.server;

import io.millrace.concurrent.TaskFailures;
import io.millrace.log.LogDirectory;
import io.millrace.metadata.image.BrokerImage;
import io.millrace.metadata.image.DeletedTopicImage;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.PartitionImage;
import io.millrace.metadata.image.TopicImage;
import io.millrace.metadata.publish.MetadataClient;
import io.millrace.metadata.request.ReportRestore;
import io.millrace.protocol.Uuid;
import io.millrace.server.history.MarkFile;
import io.millrace.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a broker whose logs were restored from an older backup or snapshot from registering while
 * it could be elected. Such a directory has a lower mark than the metadata ({@link MarkService}).
 *
 * <p>Release 1.1.0 has no marks, so a clean stop also leaves the broker's registration beside the
 * logs. If the metadata have a later one, the broker has run since. See docs/design/replication.md.
 */
final class RestoreCheck implements NodeService {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreCheck.class);

  static final Predicate<PartitionImage> REPLICATED = state -> state.replicas().size() > 1;
  static final Predicate<PartitionImage> ONLY_COPY =
      state -> state.replicas().size() == 1 && !state.lost();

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
    if (!quorum.evidence().namesLastRun()) {
      return;
    }
    quorum.join();
    MetadataClient metadata = quorum.metadata().client();
    // The image may be from the backup too. An answer of the controller waits for its revision.
    while (!quorum.await(
        metadata
            .describeQuorum()
            .handle(TaskFailures.reportingBugs((status, failure) -> failure == null)),
        "the controller")) {
      LOG.info("waiting for the controller, node={}", nodeId);
    }
    if (quorum.judgeDirectories().missesRun()) {
      LOG.warn(
          "the logs are older than the last run of this broker, as after a restore, evidence={}",
          quorum.evidence().directories());
      giveUpClaims();
    }
  }

  /**
   * Call it after a controller has answered, and before the registration. The logs may be open, so
   * their recovery need not wait for the quorum.
   */
  void compareMarks() throws InterruptedException {
    List<Uuid> older = quorum.judgeDirectories().withOlderMark();
    if (!older.isEmpty()) {
      LOG.warn(
          "a directory is older than this broker has left it, as after a restore, ids={} lastMarks={} evidence={}",
          older,
          quorum.image().cluster().marksOf(nodeId),
          quorum.evidence().directories());
      giveUpClaims();
    }
  }

  /** A topic can be deleted or undeleted between any two of these steps, so they are repeated. */
  private void giveUpClaims() throws InterruptedException {
    while (hasClaims(nodeId, quorum.image())) {
      awaitOtherLeaders();
      if (needsReport(nodeId, quorum.image()) && !reportRestore()) {
        return;
      }
    }
  }

  /** Whether the metadata rely on this broker's logs for any topic, deleted or not. */
  static boolean hasClaims(int nodeId, MetadataImage image) {
    return electablePartition(nodeId, image, REPLICATED.or(ONLY_COPY)) != null
        || needsReport(nodeId, image);
  }

  /** No election ends these claims, only {@link ReportRestore}. */
  private static boolean needsReport(int nodeId, MetadataImage image) {
    for (DeletedTopicImage deleted : image.topics().deleted().values()) {
      if (deleted.directories().containsKey(nodeId)) {
        return true;
      }
    }
    return image.topics().partitionsOn(nodeId).stream()
        .anyMatch(partition -> partition.state().eligible().contains(nodeId));
  }

  /** Returns false if the controller runs release 1.1.0, which rejects the operation. */
  private boolean reportRestore() throws InterruptedException {
    try {
      quorum.await(
          quorum.metadata().client().send(new ReportRestore(nodeId), TimeUnit.DAYS.toNanos(1)),
          "the controller");
      return true;
    } catch (NodeStartException e) {
      if (e.getCause() instanceof UnsupportedOperationException) {
        return false;
      }
      throw e;
    }
  }

  /** Replicated partitions come first, so that the override for an only copy does not risk them. */
  private void awaitOtherLeaders() throws InterruptedException {
    awaitNotElectable(
        REPLICATED,
        "other brokers to take over partitions such as %s, because this node's logs are from an older backup or snapshot. Start them; if a partition stays without a leader, see 'millrace leaders elect --help'. To use these logs and risk newer records, delete %s and restart");
    awaitNotElectable(
        ONLY_COPY,
        "your decision, because this node's logs are from an older backup or snapshot, and it has the only copy of partitions such as %s. Stop it and put the newest files back. To give up newer records and use their offsets again, delete %s and restart");
  }

  private void awaitNotElectable(Predicate<PartitionImage> among, String forWhat)
      throws InterruptedException {
    String example = electablePartition(nodeId, quorum.image(), among);
    if (example == null) {
      return;
    }
    String evidence =
        Stream.concat(
                directories.paths().stream().map(path -> path.resolve(MarkFile.NAME)),
                files().stream())
            .filter(Files::exists)
            .map(Path::toString)
            .collect(Collectors.joining(" and "));
    quorum.await(
        ImageWait.until(
            quorum.metadata().client(), image -> electablePartition(nodeId, image, among) == null),
        forWhat.formatted(example, evidence));
  }

  static @Nullable String electablePartition(
      int nodeId, MetadataImage image, Predicate<PartitionImage> among) {
    for (TopicImage topic : image.topics().byName()) {
      for (PartitionImage state : topic.partitions()) {
        if (among.test(state) && isElectable(nodeId, image, state)) {
          return topic.name() + "-" + state.partition();
        }
      }
    }
    return null;
  }

  /** Waiting does not help an eligible replica whose partition has a leader. */
  private static boolean isElectable(int nodeId, MetadataImage image, PartitionImage state) {
    return state.isr().contains(nodeId)
        || (state.eligible().contains(nodeId) && !image.cluster().isActive(state.leader()));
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
