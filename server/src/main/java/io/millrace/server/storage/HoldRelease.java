package io.millrace.server.storage;

import io.millrace.concurrent.Clock;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.StorageHold;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ReleaseStorageRequest;
import io.millrace.protocol.message.ReleaseStorageResponse;
import io.millrace.replication.ReplicatedPartition;
import io.millrace.replication.tier.ExpiredUploads;
import io.millrace.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Tells what the end of a hold would delete, or ends it. Blocks. */
record HoldRelease(ClusterStore store, LedPartitions led, Clock clock) {
  ReleaseStorageResponse run(ReleaseStorageRequest request) throws IOException {
    StorageHold hold = StorageHold.of(store.metadata().image());
    if (!hold.isActive()) {
      return ReleaseStorageResponse.builder().build();
    }
    store.ownership().check(); // fails until a restore has finished
    List<String> notes = request.dryRun() ? expiring() : new ArrayList<>();
    if (hold == StorageHold.RECOVERY) {
      notes.addAll(noLongerTiered());
    }
    List<String> unknown =
        new Sweep(store, clock).unknownTopics().stream().map(Uuid::toString).toList();
    // A restore has asked about each unknown topic already. Recovered metadata may just be too old
    // to know one.
    if (hold == StorageHold.RECOVERY && !request.discard().containsAll(unknown)) {
      String problem =
          "The store has topics that the recovered metadata do not know. They were deleted, or created later."
              + " To bring back those whose logs the brokers still have, stop all nodes and run 'millrace quorum recover FILE --adopt-topics --yes' on one voter."
              + " Otherwise, copy what you need from under topics/, and confirm their deletion with "
              + ReportText.discardOptions(unknown);
      return ReleaseStorageResponse.builder().notes(notes).problems(List.of(problem)).build();
    }
    if (!unknown.isEmpty()) {
      notes.add(
          "The release deletes the objects of the deleted or discarded topics "
              + ReportText.some(unknown)
              + ".");
    }
    if (!request.dryRun()) {
      store.hold(StorageHold.NONE);
    }
    return ReleaseStorageResponse.builder().notes(notes).build();
  }

  private List<String> noLongerTiered() throws IOException {
    MetadataImage image = store.metadata().image();
    return Sweep.storedTopics(store.objects()).stream()
        .flatMap(id -> Stream.ofNullable(image.topics().topic(id)))
        .filter(topic -> !TieredTopics.isTiered(image, topic))
        .map(
            topic ->
                "Topic "
                    + topic.name()
                    + " has objects, but is not tiered in the recovered metadata. To read them, set remote.storage.enable=true and run 'millrace storage repair'.")
        .toList();
  }

  private List<String> expiring() throws IOException {
    List<String> notes = new ArrayList<>();
    led.withoutLeader(topic -> true)
        .forEach(
            name ->
                notes.add("It is unknown what expires in " + name + ", because it has no leader."));
    for (ReplicatedPartition replica : led.all()) {
      try {
        ExpiredUploads expired = ExpiredUploads.of(replica.tier());
        if (expired.endOffset() > expired.startOffset()) {
          notes.add(
              "The release deletes the offsets "
                  + expired.startOffset()
                  + " to "
                  + (expired.endOffset() - 1)
                  + " of "
                  + LedPartitions.nameOf(replica)
                  + " ("
                  + expired.bytes()
                  + " bytes), which are past their retention.");
        }
      } catch (CompletionException e) {
        notes.add(
            "It is unknown what expires in "
                + LedPartitions.nameOf(replica)
                + ": "
                + StoreException.of(e).getMessage());
      }
    }
    return notes;
  }
}
