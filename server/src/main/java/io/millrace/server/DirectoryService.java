package io.millrace.server;

import io.millrace.server.config.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the data directories, and locks that of the quorum. */
final class DirectoryService implements NodeService {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryService.class);

  private final NodeContext context;
  private @Nullable DataDirectories logs;
  private @Nullable DataDirectories metadata;
  private AutoCloseable lock = () -> {};

  DirectoryService(NodeContext context) {
    this.context = context;
  }

  @Override
  public void start() {
    NodeConfig config = context.config();
    context.step("checking data directories");
    logs = DataDirectories.open(config.storage().logDirs(), context.nodeId(), context.random());
    metadata = metadataDirectory(logs);
    if (config.quorum().controller()) {
      // The quorum opens its log before the broker locks the directories.
      lock = DataDirectories.lock(config.storage().metadataDir());
    }
  }

  /** The directory for the quorum's log has its own ids if it is not one of {@code log.dirs}. */
  private DataDirectories metadataDirectory(DataDirectories directories) {
    Path path = context.config().storage().metadataDir();
    return context.config().quorum().controller()
            && !context.config().storage().logDirs().contains(path)
        ? DataDirectories.open(List.of(path), context.nodeId(), context.random())
        : directories;
  }

  DataDirectories ofLogs() {
    return Objects.requireNonNull(logs);
  }

  DataDirectories ofMetadata() {
    return Objects.requireNonNull(metadata);
  }

  @Override
  public void stop() {
    try {
      lock.close();
    } catch (Exception e) {
      LOG.debug("cannot unlock the metadata directory", e);
    }
  }
}
