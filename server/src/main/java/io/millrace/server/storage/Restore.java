package io.millrace.server.storage;

import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.protocol.message.RestoreClusterResponse.SavedOffset;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The steps of a restore, in the order in which a client asks for them: it restores the topics,
 * reads the saved offsets and commits them, and finishes. Until then, this cluster neither writes
 * nor deletes objects, so an interrupted restore can begin again on any broker.
 *
 * @param fileDefaults the topic defaults in this broker's file
 */
public record Restore(ClusterStore store, Map<String, String> fileDefaults) {
  private static final int MISSED_HEARTBEATS = 3;

  RestoreClusterResponse run(RestoreClusterRequest step) throws IOException, InterruptedException {
    return switch (step.action()) {
      case "topics" -> topics(step);
      case "offsets" -> offsets(step.after());
      case "finish" -> {
        store.ownership().finishTakeover();
        yield RestoreClusterResponse.builder().build();
      }
      default -> throw new IOException("unknown step of a restore: " + step.action());
    };
  }

  private RestoreClusterResponse topics(RestoreClusterRequest step)
      throws IOException, InterruptedException {
    if (step.dryRun()) {
      return new TopicRestore(store, latestBackup(), fileDefaults, step).preview();
    }
    if (store.ownership().wasRestored()) {
      throw new IOException("this cluster is already restored, so clients can use it");
    }
    if (store.ownership().wasEverOwner()) {
      throw new IOException(
          "this cluster already uses its object store; a restore needs a new cluster with the same remote.storage.url");
    }
    SavedCluster saved = latestBackup();
    new TopicRestore(store, saved, fileDefaults, step).checkFit();
    if (!store.ownership().isTakingOver()) {
      if (!step.force()) {
        refuseIfRunning(saved);
      }
      store.ownership().beginTakeover();
    }
    // The former owner may go on writing until its lease ends.
    Thread.sleep(step.force() ? ClusterStore.MAX_LEASE_MS : saved.leaseMs());
    return new TopicRestore(store, latestBackup(), fileDefaults, step).run();
  }

  private SavedCluster latestBackup() throws IOException {
    List<String> keys = BackupObjects.keys(store.objects(), BackupObjects.TOPICS);
    if (keys.isEmpty()) {
      throw new IOException(
          "there is no backup under remote.storage.url; give the nodes the URL that the lost cluster had");
    }
    return BackupObjects.read(store.objects(), keys.get(keys.size() - 1), SavedCluster.class);
  }

  /**
   * Fails if the old cluster still writes heartbeats. It watches for a change instead of comparing
   * timestamps, because the clocks may differ.
   */
  private void refuseIfRunning(SavedCluster saved) throws IOException, InterruptedException {
    String first = StoreHeartbeat.read(store.objects());
    for (int i = 0; i < MISSED_HEARTBEATS; i++) {
      Thread.sleep(Math.max(saved.leaseMs(), store.leaseMs()));
      if (!StoreHeartbeat.read(store.objects()).equals(first)) {
        throw new IOException(
            "cluster "
                + saved.clusterId()
                + " is still writing to this store; stop it, or take the store from it with --force");
      }
    }
  }

  /**
   * The offsets in the next backup object. Later generations are returned last, so their offsets
   * overwrite earlier ones.
   */
  private RestoreClusterResponse offsets(String after) throws IOException {
    Optional<String> next =
        BackupObjects.latestOfGroups(BackupObjects.keys(store.objects(), BackupObjects.GROUPS))
            .stream()
            .filter(key -> key.compareTo(after) > 0)
            .findFirst();
    if (next.isEmpty()) {
      return RestoreClusterResponse.builder().build();
    }
    SavedGroups saved = BackupObjects.read(store.objects(), next.get(), SavedGroups.class);
    List<SavedOffset> offsets =
        saved.groups().stream()
            .flatMap(
                group ->
                    group.offsets().stream()
                        .map(
                            one ->
                                new SavedOffset(
                                    group.name(),
                                    one.topicId(),
                                    one.partition(),
                                    one.offset(),
                                    one.metadata())))
            .toList();
    List<String> notes =
        saved.shareGroups().stream()
            .map(
                group ->
                    "The progress of share group "
                        + group
                        + " is not in the backup. It starts as its share.auto.offset.reset says.")
            .toList();
    return RestoreClusterResponse.builder().offsets(offsets).notes(notes).next(next.get()).build();
  }
}
