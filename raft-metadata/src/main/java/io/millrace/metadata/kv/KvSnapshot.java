package io.millrace.metadata.kv;

import io.millrace.metadata.image.PersistentMap;
import io.millrace.metadata.kv.proto.KvEntries;
import io.millrace.metadata.kv.proto.KvEntry;
import io.millrace.metadata.kv.proto.KvSnapshotEnd;
import io.millrace.metadata.kv.proto.KvSnapshotHead;
import io.millrace.metadata.kv.proto.KvSnapshotPart;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The state of the store as a file: length-delimited parts, first a header, then the entries, then
 * a trailer with their count, which shows whether the file is complete.
 *
 * <p>Immutable; any thread.
 */
public final class KvSnapshot {

  private static final int ENTRIES_PER_PART = 256;

  private final KvState state;

  KvSnapshot(KvState state) {
    this.state = state;
  }

  /** A state that is put together outside the log. */
  public static KvSnapshot of(long revision, long term, Iterable<KvEntry> entries) {
    PersistentMap<String, KvEntry> byKey = PersistentMap.empty();
    for (KvEntry entry : entries) {
      byKey = byKey.with(entry.getKey(), entry);
    }
    return new KvSnapshot(new KvState(revision, term, byKey));
  }

  KvState state() {
    return state;
  }

  /** The state in the snapshot. */
  public KvView view() {
    return state;
  }

  /** Writes the snapshot. Does not flush or close the stream. */
  public void writeTo(OutputStream out) throws IOException {
    KvSnapshotPart.newBuilder()
        .setHead(
            KvSnapshotHead.newBuilder()
                .setFormat(KvFormat.VERSION)
                .setRevision(state.revision())
                .setTerm(state.term()))
        .build()
        .writeDelimitedTo(out);
    KvEntries.Builder part = KvEntries.newBuilder();
    for (KvEntry entry : state.entries().values()) {
      part.addEntries(entry);
      if (part.getEntriesCount() == ENTRIES_PER_PART) {
        KvSnapshotPart.newBuilder().setEntries(part).build().writeDelimitedTo(out);
        part.clear();
      }
    }
    if (part.getEntriesCount() > 0) {
      KvSnapshotPart.newBuilder().setEntries(part).build().writeDelimitedTo(out);
    }
    KvSnapshotPart.newBuilder()
        .setEnd(KvSnapshotEnd.newBuilder().setEntries(state.size()))
        .build()
        .writeDelimitedTo(out);
  }

  /**
   * Reads what {@link #writeTo} wrote.
   *
   * @throws IOException also if the stream is incomplete or damaged
   * @throws UnknownFormatException when another version of Millrace wrote it
   */
  public static KvSnapshot readFrom(InputStream in) throws IOException {
    KvSnapshotPart first = readPart(in);
    if (!first.hasHead()) {
      throw new IOException("snapshot is damaged: it begins with " + first);
    }
    KvSnapshotHead head = first.getHead();
    if (head.getFormat() == FormatZero.SNAPSHOT_FORMAT) {
      return new KvSnapshot(FormatZero.readSnapshot(head, in));
    }
    KvFormat.check(head.getFormat(), "A snapshot of the metadata");
    PersistentMap<String, KvEntry> entries = PersistentMap.empty();
    KvSnapshotPart part = readPart(in);
    while (part.hasEntries()) {
      for (KvEntry entry : part.getEntries().getEntriesList()) {
        entries = entries.with(entry.getKey(), entry);
      }
      part = readPart(in);
    }
    if (!part.hasEnd() || part.getEnd().getEntries() != entries.size()) {
      throw new IOException(
          "snapshot is damaged: found " + entries.size() + " entries, then " + part);
    }
    return new KvSnapshot(new KvState(head.getRevision(), head.getTerm(), entries));
  }

  private static KvSnapshotPart readPart(InputStream in) throws IOException {
    KvSnapshotPart part = KvSnapshotPart.parseDelimitedFrom(in);
    if (part == null) {
      throw new IOException("snapshot ends without its trailer");
    }
    return part;
  }
}
