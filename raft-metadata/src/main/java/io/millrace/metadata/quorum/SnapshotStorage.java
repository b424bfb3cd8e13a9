package io.millrace.metadata.quorum;

import java.io.IOException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that there is no snapshot yet. Ratis asks for the latest one with every entry, and
 * would list the directory each time. Thread-safe.
 */
final class SnapshotStorage extends SimpleStateMachineStorage {

  private volatile boolean hasSnapshot;

  @Override
  public void init(RaftStorage storage) throws IOException {
    super.init(storage);
    loadLatestSnapshot();
  }

  @Override
  public SingleFileSnapshotInfo updateLatestSnapshot(SingleFileSnapshotInfo snapshot) {
    SingleFileSnapshotInfo latest = super.updateLatestSnapshot(snapshot);
    if (latest != null) {
      hasSnapshot = true;
    }
    return latest;
  }

  @Override
  public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
    return hasSnapshot ? super.getLatestSnapshot() : null;
  }
}
