package io.millrace.log.directory;

import io.millrace.log.TopicPartitionId;
import io.millrace.log.partition.OffsetsCheckpoint;
import io.millrace.protocol.Uuid;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The closed log of a topic that can still be undeleted. Its checkpoint entry is in the name of its
 * directory, so that one rename puts the log aside. Earlier releases take that name for the
 * leftover of a deletion, and remove it.
 */
record KeptLog(Key key, long recoveryPoint, long highWatermark, long logStart, long cleanedTo) {
  private static final Pattern NAME =
      Pattern.compile(
          "deleted\\.([\\w-]{21}[AQgw])\\.(\\d+)\\.(\\d+)\\.(\\d+)\\.(\\d+)\\.(\\d+)-delete");

  /** A partition without its topic's name, which can be too long to add to the directory's. */
  record Key(Uuid topicId, int partition) {
    static Key of(TopicPartitionId id) {
      return new Key(id.topicId(), id.partition());
    }
  }

  static KeptLog of(OffsetsCheckpoint.Entry entry) {
    return new KeptLog(
        Key.of(entry.id()),
        entry.recoveryPoint(),
        entry.highWatermark(),
        entry.logStart(),
        entry.cleanedTo());
  }

  /** Null if this is not the name of a kept log. */
  static @Nullable KeptLog parse(String directory) {
    Matcher name = NAME.matcher(directory);
    if (!name.matches()) {
      return null;
    }
    try {
      return new KeptLog(
          new Key(Uuid.parse(name.group(1)), Integer.parseInt(name.group(2))),
          Long.parseLong(name.group(3)),
          Long.parseLong(name.group(4)),
          Long.parseLong(name.group(5)),
          Long.parseLong(name.group(6)));
    } catch (NumberFormatException tooLarge) {
      return null;
    }
  }

  String directory() {
    return String.format(
        Locale.ROOT,
        "deleted.%s.%d.%d.%d.%d.%d-delete",
        key.topicId,
        key.partition,
        recoveryPoint,
        highWatermark,
        logStart,
        cleanedTo);
  }

  OffsetsCheckpoint.Entry entry(TopicPartitionId id) {
    return new OffsetsCheckpoint.Entry(id, recoveryPoint, highWatermark, logStart, cleanedTo, -1);
  }
}
