package io.millrace.replication;

import io.millrace.protocol.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a produce request for one partition.
 *
 * @param baseOffset the offset of the first record, -1 on an error
 * @param logAppendTimeMs the timestamp assigned by the broker, -1 when the topic keeps its clients'
 *     timestamps
 * @param logStartOffset where the log starts, -1 when not known
 * @param reason a human-readable message, on an error
 * @param badRecords the records that caused the error, by their index in the batch
 */
public record ProduceResult(
    ErrorCode error,
    long baseOffset,
    long logAppendTimeMs,
    long logStartOffset,
    @Nullable String reason,
    List<Integer> badRecords) {

  public ProduceResult {
    badRecords = List.copyOf(badRecords);
  }

  public ProduceResult(
      ErrorCode error,
      long baseOffset,
      long logAppendTimeMs,
      long logStartOffset,
      @Nullable String reason) {
    this(error, baseOffset, logAppendTimeMs, logStartOffset, reason, List.of());
  }

  public static ProduceResult failed(ErrorCode error, String reason) {
    return new ProduceResult(error, -1, -1, -1, reason);
  }

  /** A rejection caused by specific records. */
  public static ProduceResult failed(ErrorCode error, String reason, List<Integer> badRecords) {
    return new ProduceResult(error, -1, -1, -1, reason, badRecords);
  }
}
