package io.millrace.metadata.kv;

import com.google.protobuf.InvalidProtocolBufferException;
import io.millrace.metadata.image.PersistentMap;
import io.millrace.metadata.kv.proto.Kv0;
import io.millrace.metadata.kv.proto.KvCommand;
import io.millrace.metadata.kv.proto.KvEntry;
import io.millrace.metadata.kv.proto.KvPut;
import io.millrace.metadata.kv.proto.KvSnapshotHead;
import java.io.IOException;
import java.io.InputStream;

/** Reads the log entries and snapshots of release 0.1. See {@code docs/design/quorum.md}. */
public final class FormatZero {

  /** The log entries of that release have no format number, but its snapshots have this one. */
  static final int SNAPSHOT_FORMAT = 1;

  /** That release accepted a larger key or value into its log, and then skipped the command. */
  private static final int MAX_KEY_LENGTH = 1_024;

  private static final int MAX_VALUE_BYTES = 1 << 20;

  private FormatZero() {}

  /**
   * Applies a log entry with the result that it had in that release, revisions included.
   *
   * @return false if the entry has another format; then nothing changed
   */
  public static boolean apply(long term, byte[] entry, AppliedLog log) {
    Kv0.Batch batch;
    try {
      batch = Kv0.Batch.parseFrom(entry);
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
    for (Kv0.Command command : batch.getCommandsList()) {
      KvView state = log.view();
      Kv0.Txn txn = command.getTxn();
      if (txn.getComparesList().stream().allMatch(compare -> holds(compare, state))
          && txn.getSuccessList().stream().allMatch(op -> fits(op.getPut()))) {
        log.apply(term, translate(command, state.revision()));
      }
    }
    return batch.getCommandsCount() > 0;
  }

  private static boolean holds(Kv0.Compare compare, KvView state) {
    KvEntry entry = state.get(compare.getKey());
    return compare.getRevision() == (entry == null ? 0 : entry.getRevision());
  }

  private static boolean fits(Kv0.Entry put) {
    return put.getKey().length() <= MAX_KEY_LENGTH && put.getValue().size() <= MAX_VALUE_BYTES;
  }

  /** A command names each key once, so the order of its puts and deletes does not matter. */
  private static KvCommand translate(Kv0.Command old, long revision) {
    KvCommand.Builder command = KvFormat.command(old.getTerm(), revision);
    for (Kv0.Op op : old.getTxn().getSuccessList()) {
      if (op.hasPut()) {
        command.addPuts(
            KvPut.newBuilder().setKey(op.getPut().getKey()).setValue(op.getPut().getValue()));
      } else {
        command.addDeletes(op.getDelete().getKey());
      }
    }
    return command.build();
  }

  /** Reads the rest of a snapshot, after its head. */
  static KvState readSnapshot(KvSnapshotHead head, InputStream in) throws IOException {
    PersistentMap<String, KvEntry> entries = PersistentMap.empty();
    Kv0.SnapshotPart part = Kv0.SnapshotPart.parseDelimitedFrom(in);
    while (part != null && !part.hasEnd()) {
      for (Kv0.Entry old : part.getEntries().getEntriesList()) {
        entries =
            entries.with(
                old.getKey(),
                KvEntry.newBuilder()
                    .setKey(old.getKey())
                    .setValue(old.getValue())
                    .setRevision(old.getRevision())
                    .build());
      }
      part = Kv0.SnapshotPart.parseDelimitedFrom(in);
    }
    if (part == null || part.getEnd().getEntries() != entries.size()) {
      throw new IOException(
          "snapshot is damaged: it is incomplete after " + entries.size() + " entries");
    }
    return new KvState(head.getRevision(), head.getTerm(), entries);
  }
}
