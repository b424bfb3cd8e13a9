package io.millrace.metadata.request;

import io.millrace.api.Internal;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.metadata.record.MetadataChange;
import io.millrace.metadata.record.MetadataRecord.BrokerMarksRecord;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Map;

/**
 * A broker reports the rising numbers that it has flushed to its data directories. A directory that
 * later has a lower one has gone back in time. The report replaces the previous one.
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
    if (!sender.isOk() || image.cluster().marksOf(brokerId).equals(marks)) {
      return ControlDecision.answer(sender);
    }
    return new ControlDecision<>(
        List.of(MetadataChange.put(new BrokerMarksRecord(brokerId, marks))), Result.OK);
  }
}
