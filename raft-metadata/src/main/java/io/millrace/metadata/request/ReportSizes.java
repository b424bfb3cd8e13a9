package io.millrace.metadata.request;

import io.millrace.metadata.image.MetadataImage;
import io.millrace.protocol.Uuid;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A broker tells the active controller its free space and the sizes of the partitions that it
 * leads. The controller uses the sizes for the moves that it begins, and does not store them.
 *
 * @param brokerEpoch the epoch of its registration
 * @param bytes the size of a replica, by topic id and partition
 * @param room how many bytes of new replicas it can take; negative if it is too full already; null
 *     if unknown
 */
public record ReportSizes(
    int brokerId, long brokerEpoch, Map<Uuid, Map<Integer, Long>> bytes, @Nullable Long room)
    implements ControllerRequest<Result> {

  public ReportSizes {
    bytes = Map.copyOf(bytes);
  }

  @Override
  public ControlDecision<Result> decide(MetadataImage image, DecisionContext context) {
    return ControlDecision.answer(BrokerEpochs.check(image, brokerId, brokerEpoch));
  }
}
