package io.millrace.metadata.request;

import io.millrace.api.Internal;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.record.MetadataChange;
import io.millrace.metadata.record.MetadataRecord.BrokerMarksRecord;
import io.millrace.protocol.Uuid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A broker reports the rising numbers that it has flushed to its data directories. A directory that
 * later has a lower one has gone back in time. The report replaces the previous one, unless a
 * partition waits for a missing directory, which could return as an old copy.
 *
 * @param brokerEpoch the epoch of its registration
 * @param marks by directory id
 */
@Internal
public record ReportMarks(int brokerId, long brokerEpoch, Map<Uuid, Long> marks)
    implements ControllerRequest<Result> {

  public ReportMarks {
    marks = Map.copyOf(marks);
  }

  @Override
  public ControlDecision<Result> decide(MetadataImage image, DecisionContext context) {
    Result sender = BrokerEpochs.check(image, brokerId, brokerEpoch);
    Map<Uuid, Long> stored = image.cluster().marksOf(brokerId);
    Map<Uuid, Long> next = new HashMap<>(marks);
    if (!marks.keySet().containsAll(stored.keySet()) && isDirectoryAwaited(image)) {
      stored.forEach(next::putIfAbsent);
    }
    if (!sender.isOk() || stored.equals(next)) {
      return ControlDecision.answer(sender);
    }
    return new ControlDecision<>(
        List.of(MetadataChange.put(new BrokerMarksRecord(brokerId, next))), Result.OK);
  }

  private boolean isDirectoryAwaited(MetadataImage image) {
    return image.topics().partitionsOn(brokerId).stream()
        .anyMatch(partition -> partition.state().loss().missingDirectory() != null);
  }
}
