package io.millrace.metadata.quorum;

import io.millrace.storage.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.util.MD5FileUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the Raft log before Ratis opens it. Ratis rejects a harmless incomplete write at the end,
 * and accepts some damaged files.
 *
 * <p>The open segment is a header followed by records, then zeros up to its preallocated length:
 *
 * <pre>
 *   "RaftLog1"  { length varint | entry | CRC-32C of both (4, big endian) }*  0 0 0 ...
 * </pre>
 *
 * <p>A power cut can damage the records that were being flushed. They were never acknowledged, and
 * there are at most {@link #FLUSH_GROUP} of them. Bad records within that distance of the end are
 * cut off, after the file was copied. Any other damage, and a log that ends before the last applied
 * entry, is reported to the operator.
 */
final class StorageGuard {

  /** Ratis' raft.server.log.force.sync.num. */
  static final int FLUSH_GROUP = 128;

  private static final Logger LOG = LoggerFactory.getLogger(StorageGuard.class);
  static final byte[] HEADER = {'R', 'a', 'f', 't', 'L', 'o', 'g', '1'};
  private static final int MAX_RECORD_BYTES = 16 << 20;
  static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)");
  static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");
  private static final Pattern REPLACED_SNAPSHOTS = Pattern.compile("sm\\.tmp.*");
  static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");

  private final Path groupDirectory;
  private final Path savedDirectory;

  /**
   * @param groupDirectory Ratis' directory of our group
   * @param savedDirectory the directory for copies of changed files
   */
  StorageGuard(Path groupDirectory, Path savedDirectory) {
    this.groupDirectory = groupDirectory;
    this.savedDirectory = savedDirectory;
  }

  /**
   * Checks the log, and removes an incomplete write at its end.
   *
   * @param appliedIndex the highest index known to have been applied
   * @throws QuorumStartException if the voter must not start with this storage
   */
  void check(long appliedIndex) throws IOException {
    restoreSnapshots();
    Path current = groupDirectory.resolve("current");
    NavigableMap<Long, Long> segments = new TreeMap<>(); // first and last index
    for (Path closed : matching(current, CLOSED)) {
      segments.put(numberIn(closed, CLOSED, 1), numberIn(closed, CLOSED, 2));
    }
    for (Path open : matching(current, OPEN)) {
      segments.put(numberIn(open, OPEN, 1), checkOpenSegment(open, appliedIndex));
    }
    long end = checkSnapshots(segments);
    if (end < appliedIndex) {
      throw new QuorumStartException(
          "the metadata log in "
              + current
              + " ends at index "
              + end
              + ", but this node had applied index "
              + appliedIndex
              + ": files are missing or were cut");
    }
    if (!segments.isEmpty()) {
      checkTermAndVote(current.resolve("raft-meta"));
      // Ratis needs it, but a backup may have left out empty directories.
      DurableFiles.createDirectories(groupDirectory.resolve("sm"));
    }
  }

  /** Without this file, the voter could vote a second time in a term. */
  private static void checkTermAndVote(Path file) throws IOException {
    List<String> lines =
        Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
    if (lines.stream().noneMatch(line -> line.matches("term=\\d{1,18}"))
        || lines.stream().noneMatch(line -> line.startsWith("votedFor="))) {
      throw new QuorumStartException(
          "the file " + file + " with the term and the vote of this node is missing or damaged");
    }
  }

  /**
   * Moves damaged snapshots away if an older one and the log together have everything. Ratis would
   * fail to load the newest one at every start.
   *
   * @return the last index that the voter has
   */
  private long checkSnapshots(NavigableMap<Long, Long> segments) throws IOException {
    List<Path> newestFirst =
        matching(groupDirectory.resolve("sm"), SNAPSHOT).stream()
            .sorted(Comparator.comparingLong(file -> -numberIn(file, SNAPSHOT, 2)))
            .toList();
    List<Path> damaged = new ArrayList<>();
    long end = -1;
    for (Path snapshot : newestFirst) {
      if (isGood(snapshot)) {
        end = numberIn(snapshot, SNAPSHOT, 2);
        break;
      }
      damaged.add(snapshot);
    }
    for (Map.Entry<Long, Long> segment : segments.entrySet()) {
      if (segment.getKey() <= end + 1) {
        end = Math.max(end, segment.getValue());
      }
    }
    if (damaged.isEmpty()) {
      return end;
    }
    if (end < numberIn(damaged.get(0), SNAPSHOT, 2)) {
      throw new QuorumStartException(
          "the metadata snapshot "
              + damaged.get(0)
              + " is damaged, and without it the log ends at index "
              + end);
    }
    DurableFiles.createDirectories(savedDirectory);
    for (Path snapshot : damaged) {
      LOG.warn("Using an older metadata snapshot and the log, damaged={}", snapshot);
      Path checksum = MD5FileUtil.getDigestFileForFile(snapshot.toFile()).toPath();
      Files.deleteIfExists(checksum);
      Files.move(
          snapshot,
          savedDirectory.resolve(snapshot.getFileName()),
          StandardCopyOption.REPLACE_EXISTING);
    }
    DurableFiles.forceDirectory(savedDirectory);
    DurableFiles.forceDirectory(groupDirectory.resolve("sm"));
    return end;
  }

  /**
   * Without a checksum, the snapshot was not finished or not reported; its content is parsed later.
   */
  static boolean isGood(Path snapshot) {
    try {
      MD5Hash expected = MD5FileUtil.readStoredMd5ForFile(snapshot.toFile());
      return expected == null || expected.equals(MD5FileUtil.computeMd5ForFile(snapshot.toFile()));
    } catch (IOException e) {
      LOG.warn("Cannot read a metadata snapshot, file={}", snapshot, e);
      return false;
    }
  }

  /**
   * To install a snapshot from the leader, Ratis renames the directory with the old ones to {@code
   * sm.tmp} and a time, and then the new one to {@code sm}. If it stopped in between, the old ones
   * are valid.
   */
  private void restoreSnapshots() throws IOException {
    Path snapshots = groupDirectory.resolve("sm");
    for (Path replaced : matching(groupDirectory, REPLACED_SNAPSHOTS)) {
      if (!Files.exists(snapshots)) {
        LOG.warn("Restoring the snapshots that were about to be replaced, from={}", replaced);
        Files.move(replaced, snapshots);
        DurableFiles.forceDirectory(groupDirectory);
      }
    }
  }

  /**
   * Returns the index of the last good record. Flushes the file first, because Ratis treats all
   * records as durable, also those that a killed process had not flushed.
   */
  private long checkOpenSegment(Path file, long appliedIndex) throws IOException {
    DurableFiles.forceFile(file);
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.BIG_ENDIAN);
    long start = numberIn(file, OPEN, 1);
    if (allZero(bytes, 0)) {
      return start - 1;
    }
    if (bytes.limit() < HEADER.length
        || !bytes.slice(0, HEADER.length).equals(ByteBuffer.wrap(HEADER))) {
      throw new QuorumStartException("the metadata log segment " + file + " has a damaged header");
    }
    int position = HEADER.length;
    long records = 0;
    while (position < bytes.limit() && bytes.get(position) != 0) {
      int next = endOfRecord(bytes, position);
      if (next < 0) {
        break;
      }
      records++;
      position = next;
    }
    long last = start + records - 1;
    if (!allZero(bytes, position)) {
      cut(file, bytes, position, last, appliedIndex);
    }
    return last;
  }

  private void cut(Path file, ByteBuffer bytes, int position, long last, long appliedIndex)
      throws IOException {
    int after = goodRecordsAfter(bytes, position);
    if (after >= FLUSH_GROUP || last < appliedIndex) {
      throw new QuorumStartException(
          "the metadata log segment "
              + file
              + " is damaged at byte "
              + position
              + ", after index "
              + last
              + "; "
              + after
              + " good records follow and index "
              + appliedIndex
              + " had been applied, so this is not an incomplete write");
    }
    DurableFiles.createDirectories(savedDirectory);
    Path copy = Files.createTempFile(savedDirectory, file.getFileName() + ".", ".torn");
    Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
    DurableFiles.forceFile(copy);
    DurableFiles.forceDirectory(savedDirectory);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(position);
      channel.force(true);
    }
    LOG.warn(
        "Removed an incomplete write from the end of the metadata log, file={} at byte={} last index={} copy={}",
        file,
        position,
        last,
        copy);
  }

  /** The end of the record at a position; -1 if it is incomplete or its checksum is wrong. */
  static int endOfRecord(ByteBuffer bytes, int position) {
    long length = 0;
    int at = position;
    for (int shift = 0; ; shift += 7) {
      if (at >= bytes.limit() || shift > 28) {
        return -1;
      }
      byte b = bytes.get(at++);
      length |= (long) (b & 0x7f) << shift;
      if (b >= 0) {
        break;
      }
    }
    if (length < 2 || length > MAX_RECORD_BYTES || at + length + Integer.BYTES > bytes.limit()) {
      return -1;
    }
    int end = at + (int) length;
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(position, end - position));
    return bytes.getInt(end) == (int) crc.getValue() ? end + Integer.BYTES : -1;
  }

  /** The number of good records after a bad one, up to the limit. */
  private static int goodRecordsAfter(ByteBuffer bytes, int bad) {
    int found = 0;
    int position = bad + 1;
    while (position < bytes.limit() && found < FLUSH_GROUP) {
      int next = startsLikeEntry(bytes, position) ? endOfRecord(bytes, position) : -1;
      if (next > 0) {
        found++;
        position = next;
      } else {
        position++;
      }
    }
    return found;
  }

  /**
   * Whether a length is followed by the first field of a log entry, the term. Avoids most checksum
   * calculations.
   */
  private static boolean startsLikeEntry(ByteBuffer bytes, int position) {
    int at = position;
    while (at < bytes.limit() && at < position + 4 && bytes.get(at) < 0) {
      at++;
    }
    return at + 1 < bytes.limit() && bytes.get(at) != 0 && bytes.get(at + 1) == 0x08;
  }

  private static boolean allZero(ByteBuffer bytes, int from) {
    for (int i = from; i < bytes.limit(); i++) {
      if (bytes.get(i) != 0) {
        return false;
      }
    }
    return true;
  }

  static List<Path> matching(Path directory, Pattern pattern) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> pattern.matcher(file.getFileName().toString()).matches())
          .sorted()
          .toList();
    }
  }

  static long numberIn(Path file, Pattern pattern, int group) {
    Matcher matcher = pattern.matcher(file.getFileName().toString());
    if (!matcher.matches()) {
      throw new IllegalArgumentException("not named like " + pattern + ": " + file);
    }
    return Long.parseLong(matcher.group(group));
  }
}
