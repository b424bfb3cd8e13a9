package io.millrace.metadata.record;

import com.google.protobuf.ByteString;
import io.millrace.metadata.kv.KvView;
import io.millrace.metadata.kv.proto.KvCommand;
import io.millrace.metadata.kv.proto.KvEntry;
import io.millrace.metadata.kv.proto.KvPut;
import io.millrace.metadata.record.proto.HistoryValue;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The entries that are too old for the {@link History}, without the routine work of brokers. The
 * oldest are deleted when the archive is full. Releases that do not know it ignore its keys. Pure.
 */
final class HistoryArchive {
  /** Room for about 10,000 changes of configs. */
  static final int MAX_BYTES = 4 << 20;

  /** About what an entry takes in memory besides its value. */
  private static final int ENTRY_OVERHEAD_BYTES = 250;

  private static final String ENTRIES = History.PREFIX + "archive/";
  private static final String SIZE = History.PREFIX + "archive-bytes";

  private HistoryArchive() {}

  static void add(HistoryValue entry, KvView store, KvCommand.Builder command) {
    if (entry.getChangesCount() == 0 && entry.getOmitted() == 0) {
      return;
    }
    ByteString value = entry.toByteString();
    KvEntry size = store.get(SIZE);
    long bytes =
        (size == null ? 0 : Long.parseLong(size.getValue().toStringUtf8())) + weight(value);
    for (KvEntry oldest : store.from(ENTRIES)) {
      if (bytes <= MAX_BYTES || !oldest.getKey().startsWith(ENTRIES)) {
        break;
      }
      command.addDeletes(oldest.getKey());
      bytes -= weight(oldest.getValue());
    }
    command.addPuts(KvPut.newBuilder().setKey(key(entry.getRevision())).setValue(value));
    command.addPuts(
        KvPut.newBuilder().setKey(SIZE).setValue(ByteString.copyFromUtf8(Long.toString(bytes))));
  }

  /** The oldest first. */
  static Stream<KvEntry> after(KvView store, long revision) {
    return StreamSupport.stream(store.from(key(revision + 1)).spliterator(), false)
        .takeWhile(entry -> entry.getKey().startsWith(ENTRIES));
  }

  private static int weight(ByteString value) {
    return value.size() + ENTRY_OVERHEAD_BYTES;
  }

  private static String key(long revision) {
    return ENTRIES + String.format(Locale.ROOT, "%019d", revision);
  }
}
