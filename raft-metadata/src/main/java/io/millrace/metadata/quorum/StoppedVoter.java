package io.millrace.metadata.quorum;

import io.millrace.metadata.kv.AppliedLog;
import io.millrace.metadata.kv.FormatZero;
import io.millrace.metadata.kv.KvSnapshot;
import io.millrace.metadata.kv.KvView;
import io.millrace.metadata.kv.proto.KvCommand;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * The metadata on the disk of a voter that does not run. It includes the entries that the voter did
 * not know to be committed, because the others may have committed them.
 *
 * @param term the highest term in the log
 * @param damaged whether entries that the voter had applied can no longer be read
 */
public record StoppedVoter(KvView store, long term, boolean damaged) {

  /** Reads a metadata directory as far as it is intact. Changes nothing. */
  public static StoppedVoter read(Path directory) throws IOException {
    Path group = RaftNode.groupDirectory(directory.resolve("raft"));
    Replay replay = new Replay();
    for (Path snapshot :
        byIndex(group.resolve("sm"), StorageGuard.SNAPSHOT, 2).descendingMap().values()) {
      if (replay.load(snapshot)) {
        break;
      }
    }
    NavigableMap<Long, Path> segments = byIndex(group.resolve("current"), StorageGuard.OPEN, 1);
    segments.putAll(byIndex(group.resolve("current"), StorageGuard.CLOSED, 1));
    for (Path segment : segments.values()) {
      replay.applyAll(Files.readAllBytes(segment));
    }
    return new StoppedVoter(
        replay.applied.view(), replay.term, replay.index < appliedIndex(directory));
  }

  private static NavigableMap<Long, Path> byIndex(Path directory, Pattern names, int group)
      throws IOException {
    NavigableMap<Long, Path> files = new TreeMap<>();
    StorageGuard.matching(directory, names)
        .forEach(file -> files.put(StorageGuard.numberIn(file, names, group), file));
    return files;
  }

  private static long appliedIndex(Path directory) throws IOException {
    Path file = directory.resolve("applied-index");
    if (!Files.exists(file)) {
      return AppliedIndexFile.NONE;
    }
    try (AppliedIndexFile index = AppliedIndexFile.open(file)) {
      return index.stored();
    }
  }

  private static final class Replay {
    private final AppliedLog applied = new AppliedLog(1);
    private long index = -1;
    private long term;

    boolean load(Path snapshot) {
      if (!StorageGuard.isGood(snapshot)) {
        return false;
      }
      try (InputStream in = new BufferedInputStream(Files.newInputStream(snapshot))) {
        applied.restore(KvSnapshot.readFrom(in));
      } catch (IOException damaged) {
        return false;
      }
      term = StorageGuard.numberIn(snapshot, StorageGuard.SNAPSHOT, 1);
      index = StorageGuard.numberIn(snapshot, StorageGuard.SNAPSHOT, 2);
      return true;
    }

    void applyAll(byte[] segment) throws IOException {
      ByteBuffer bytes = ByteBuffer.wrap(segment);
      int start = StorageGuard.HEADER.length;
      for (int end = StorageGuard.endOfRecord(bytes, start);
          end > 0;
          end = StorageGuard.endOfRecord(bytes, start)) {
        apply(
            LogEntryProto.parseDelimitedFrom(
                new ByteArrayInputStream(segment, start, end - start)));
        start = end;
      }
    }

    private void apply(LogEntryProto entry) {
      term = Math.max(term, entry.getTerm());
      if (entry.getIndex() != index + 1) {
        return; // it is in the snapshot, or comes after a gap
      }
      index++;
      byte[] data = entry.getStateMachineLogEntry().getLogData().toByteArray();
      if (entry.hasStateMachineLogEntry() && !FormatZero.apply(entry.getTerm(), data, applied)) {
        KvCommand command = MetadataStateMachine.commandOf(entry, data);
        if (command != null) {
          applied.apply(entry.getTerm(), command);
        }
      }
    }
  }
}
