package io.millrace.protocol.record;

import io.millrace.protocol.ErrorCode;
import java.util.List;

/** The result of {@link RecordBatchValidator}. */
public sealed interface BatchValidation {

  /**
   * The batches are valid.
   *
   * @param minTimestamp of the records that have one, -1 if none has
   * @param maxTimestamp of all records, -1 when none has one
   */
  record Valid(int batches, int records, long minTimestamp, long maxTimestamp)
      implements BatchValidation {}

  /**
   * @param error what the client is told
   * @param reason one sentence with both values, for the client and the log
   * @param badRecords the invalid records, by their index in the batch, ascending; empty when the
   *     batch as a whole is invalid
   */
  record Invalid(ErrorCode error, String reason, List<Integer> badRecords)
      implements BatchValidation {

    public Invalid {
      badRecords = List.copyOf(badRecords);
    }

    public Invalid(ErrorCode error, String reason) {
      this(error, reason, List.of());
    }
  }

  default boolean isValid() {
    return this instanceof Valid;
  }

  /** {@link ErrorCode#NONE} when valid. */
  default ErrorCode error() {
    return this instanceof Invalid invalid ? invalid.error() : ErrorCode.NONE;
  }
}
