package io.millrace.log;

import io.millrace.api.Internal;
import org.jspecify.annotations.Nullable;

/** Looks up single batches of a log that nothing writes to, be it open or closed. */
@Internal
public interface BatchHeaders {
  /** What tells a batch from another one at the same offset. */
  record Header(long baseOffset, int leaderEpoch, int checksum) {}

  long logStartOffset();

  long logEndOffset();

  /** As {@link PartitionLog#endOffsetForEpoch}. */
  EpochEnd endOffsetForEpoch(int epoch);

  /** The first batch that ends at or after an offset; null if it cannot be read. Blocks. */
  @Nullable Header at(long offset);
}
