package io.millrace.metadata.request;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.image.StorageHold;
import io.millrace.metadata.record.MetadataChange;
import io.millrace.metadata.record.MetadataRecord;
import java.util.List;

/** Begins or ends a {@link StorageHold}. Safe to repeat. */
public record HoldStorage(StorageHold hold) implements ControllerRequest<Result> {
  /** What a recovery of the quorum must write. Nothing if the cluster has never used a store. */
  public static List<MetadataChange> afterRecovery(MetadataImage image) {
    return ClaimStorage.idIn(image) == null ? List.of() : List.of(change(StorageHold.RECOVERY));
  }

  private static MetadataChange change(StorageHold hold) {
    return MetadataChange.put(
        new MetadataRecord.ConfigRecord(
            ConfigResource.BROKER_DEFAULT, StorageHold.CONFIG, hold.name()));
  }

  @Override
  public boolean waitsForBrokers() {
    return true;
  }

  @Override
  public ControlDecision<Result> decide(MetadataImage image, DecisionContext context) {
    return new ControlDecision<>(List.of(change(hold)), Result.OK);
  }
}
