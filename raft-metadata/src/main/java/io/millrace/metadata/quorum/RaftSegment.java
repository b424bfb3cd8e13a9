package io.millrace.metadata.quorum;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/**
 * The part of a file of the Raft log that can be read. {@link StorageGuard} has the format.
 *
 * @param first the index of the first entry, according to the file's name
 * @param last the index of the last good entry; one less than the first if there is none
 * @param term of the good entries, because Ratis begins a file with each term
 * @param goodBytes where the good entries end
 * @param hasRest whether anything but zeros follows them
 * @param configurations the entries that name the voters, by index
 */
record RaftSegment(
    Path file,
    long first,
    long last,
    long term,
    int goodBytes,
    boolean hasRest,
    Map<Long, RaftConfigurationProto> configurations) {

  static RaftSegment read(Path file, long first) throws IOException {
    byte[] content = Files.readAllBytes(file);
    ByteBuffer bytes = ByteBuffer.wrap(content);
    int header = StorageGuard.HEADER.length;
    boolean hasHeader =
        content.length >= header
            && bytes.slice(0, header).equals(ByteBuffer.wrap(StorageGuard.HEADER));
    Map<Long, RaftConfigurationProto> configurations = new TreeMap<>();
    long next = first;
    long term = 0;
    int position = hasHeader ? header : 0;
    int end = hasHeader ? StorageGuard.endOfRecord(bytes, position) : -1;
    while (end > 0) {
      LogEntryProto entry =
          LogEntryProto.parseDelimitedFrom(
              new ByteArrayInputStream(content, position, end - position));
      if (entry.getIndex() != next) {
        break; // the content of another file
      }
      if (entry.hasConfigurationEntry()) {
        configurations.put(next, entry.getConfigurationEntry());
      }
      term = entry.getTerm();
      next++;
      position = end;
      end = StorageGuard.endOfRecord(bytes, position);
    }
    // Ratis treats a file whose header was only partly written as an empty one.
    int rest = hasHeader ? position : Arrays.mismatch(content, StorageGuard.HEADER);
    return new RaftSegment(
        file, first, next - 1, term, position, !allZero(content, rest), configurations);
  }

  private static boolean allZero(byte[] bytes, int from) {
    for (int i = from; i < bytes.length; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }
}
