package io.millrace.metadata.record;

import io.millrace.api.Internal;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A few batches of a log. After the metadata have gone back in time, two leaders can have used one
 * epoch, so only a common batch shows that two logs have the same origin. Pure.
 *
 * @param endOffset of the log
 * @param batches the last one, and then the first one of each recent epoch; empty if the log has no
 *     records left
 */
@Internal
public record LogSample(long endOffset, List<Batch> batches) {
  /** For a log that was not read. It is no prefix of any log. */
  public static final LogSample UNKNOWN = new LogSample(-1, List.of());

  /**
   * @param epochEnd where the batch's leader epoch ends in this log
   */
  public record Batch(long offset, int epoch, int checksum, long epochEnd) {
    private boolean isSameAs(Batch other) {
      return offset == other.offset && epoch == other.epoch && checksum == other.checksum;
    }
  }

  /** Whether the other log is known to contain or continue this one. */
  public boolean isPrefixOf(LogSample other) {
    if (batches.isEmpty()) {
      return equals(other);
    }
    boolean hasSameLastLeader = false;
    for (Batch own : batches) {
      for (Batch theirs : other.batches) {
        if (own.isSameAs(theirs)) {
          hasSameLastLeader |= own.epochEnd == endOffset && theirs.epochEnd >= endOffset;
        } else if (own.offset == theirs.offset) {
          return false;
        }
      }
    }
    return hasSameLastLeader;
  }

  String text() {
    return endOffset
        + batches.stream()
            .map(
                one -> " " + one.offset + ":" + one.epoch + ":" + one.checksum + ":" + one.epochEnd)
            .collect(Collectors.joining());
  }

  static LogSample parse(String text) {
    String[] words = text.split(" ", -1);
    return new LogSample(
        Long.parseLong(words[0]), Arrays.stream(words).skip(1).map(LogSample::parseBatch).toList());
  }

  private static Batch parseBatch(String text) {
    String[] numbers = text.split(":", -1);
    return new Batch(
        Long.parseLong(numbers[0]),
        Integer.parseInt(numbers[1]),
        Integer.parseInt(numbers[2]),
        Long.parseLong(numbers[3]));
  }
}
