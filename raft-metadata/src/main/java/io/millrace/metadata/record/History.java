package io.millrace.metadata.record;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.millrace.metadata.kv.KvView;
import io.millrace.metadata.kv.proto.KvEntry;
import io.millrace.metadata.kv.proto.KvPut;
import io.millrace.metadata.record.proto.HistoryChangeValue;
import io.millrace.metadata.record.proto.HistoryValue;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The last {@link #LENGTH} revisions of the metadata: what changed, when, and who asked for it. The
 * controller writes each revision's entry in the same command as its changes, so the history is
 * replicated and complete. The entries are keys of the store that images ignore. Each takes the
 * place of the one that is {@link #LENGTH} revisions older, so they need no deletion.
 */
public final class History {

  /** How many revisions are kept. */
  public static final int LENGTH = 10_000;

  /** The largest entry; further changes of the revision are only counted. */
  public static final int MAX_ENTRY_BYTES = 4_096;

  private static final String PREFIX = "/history/";

  private History() {}

  /** Whether a key of the store belongs to the history. */
  public static boolean contains(String key) {
    return key.startsWith(PREFIX);
  }

  /** Collects the changes of one revision. Not thread-safe. */
  public static final class Writer {
    private final HistoryValue.Builder entry = HistoryValue.newBuilder();
    private int bytes;

    /**
     * @param revision the revision that the changes will have
     */
    public Writer(long revision, long wallMillis) {
      entry.setRevision(revision).setTimeMs(wallMillis);
    }

    public void add(MetadataChange change, KvView before, String actor, String operation) {
      if (entry.getOmitted() > 0) {
        entry.setOmitted(entry.getOmitted() + 1);
        return;
      }
      String key = change.key().text();
      HistoryChangeValue.Builder value =
          HistoryChangeValue.newBuilder().setKey(key).setActor(actor).setOperation(operation);
      KvEntry old = before.get(key);
      if (old != null) {
        value.setBefore(old.getValue());
      }
      if (change.record() != null) {
        value.setAfter(change.record().value());
      }
      HistoryChangeValue built = value.build();
      int size = built.getSerializedSize();
      if (bytes + size > MAX_ENTRY_BYTES) {
        entry.setOmitted(1);
      } else {
        bytes += size;
        entry.addChanges(built);
      }
    }

    /** The entry for the store. */
    public KvPut put() {
      return KvPut.newBuilder()
          .setKey(PREFIX + entry.getRevision() % LENGTH)
          .setValue(entry.build().toByteString())
          .build();
    }
  }

  /** The entries after a revision, the oldest first. */
  public static List<HistoryValue> after(KvView store, long revision) {
    List<HistoryValue> found = new ArrayList<>();
    // Slots are looked up by revision, which is cheaper than a search of the whole store.
    long first = Math.max(revision + 1, store.revision() - LENGTH + 1);
    for (long next = Math.max(1, first); next <= store.revision(); next++) {
      KvEntry entry = store.get(PREFIX + next % LENGTH);
      if (entry != null && entry.getRevision() == next) {
        found.add(parse(entry.getValue()));
      }
    }
    return found;
  }

  /** The names of the topics that these revisions deleted. */
  public static Map<Uuid, String> deletedTopics(List<HistoryValue> revisions) {
    Map<Uuid, String> names = new HashMap<>();
    for (HistoryValue revision : revisions) {
      for (HistoryChangeValue change : revision.getChangesList()) {
        if (!change.hasAfter()
            && RecordKey.parse(change.getKey()) instanceof RecordKey.Topic
            && RecordValues.decode(change.getKey(), change.getBefore())
                instanceof MetadataRecord.TopicRecord topic) {
          names.put(topic.id(), topic.name());
        }
      }
    }
    return names;
  }

  private static HistoryValue parse(ByteString value) {
    try {
      return HistoryValue.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("an entry of the metadata's history is malformed", e);
    }
  }
}
