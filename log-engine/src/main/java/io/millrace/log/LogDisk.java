package io.millrace.log;

import io.millrace.api.Internal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The online log directories on one file system. */
@Internal
public record LogDisk(List<DirectoryStatus> directories) {
  /** Elastic file systems report the largest number, which would overflow in sums. */
  private static final long MAX_USABLE_BYTES = 1L << 50;

  public LogDisk {
    directories = List.copyOf(directories);
  }

  /** Leaves out the directories that are offline or of unknown size. */
  public static List<LogDisk> of(List<DirectoryStatus> directories) {
    Map<String, List<DirectoryStatus>> disks = new LinkedHashMap<>();
    for (DirectoryStatus one : directories) {
      if (one.isOnline() && one.totalBytes() > 0 && one.usableBytes() >= 0) {
        disks.computeIfAbsent(one.space().fileSystemId(), id -> new ArrayList<>()).add(one);
      }
    }
    return disks.values().stream().map(LogDisk::new).toList();
  }

  public Stream<PartitionLog> logs() {
    return directories.stream().flatMap(one -> one.logs().stream());
  }

  /** Includes unfinished copies, and deleted logs whose files are still there. */
  public long logBytes() {
    Stream<PartitionLog> copies = directories.stream().flatMap(one -> one.copies().stream());
    return Stream.concat(logs(), copies).mapToLong(LogDisk::neededBytes).sum()
        + directories.stream().mapToLong(one -> one.space().erasingBytes()).sum();
  }

  /**
   * The local copies of uploaded segments. A disk drops them when it fills, so they are no reason
   * to move anything.
   */
  public static long droppableBytes(PartitionLog log) {
    return log.config().tier().enabled() ? log.localTier().uploadedBytes() : 0;
  }

  /** The size of a log without its {@link #droppableBytes}. */
  public static long neededBytes(PartitionLog log) {
    return Math.max(0, log.sizeInBytes() - droppableBytes(log));
  }

  /** What producers can still write. */
  public long freeBytes() {
    return usableAbove(one -> one.space().reserveBytes())
        + logs().mapToLong(LogDisk::droppableBytes).sum();
  }

  /** What a move between directories can still write. */
  public long roomForCopies() {
    return usableAbove(DirectoryStatus::floorForCopies);
  }

  private long usableAbove(ToLongFunction<DirectoryStatus> floor) {
    long least =
        directories.stream()
            .mapToLong(one -> one.usableBytes() - floor.applyAsLong(one))
            .reduce(MAX_USABLE_BYTES, Math::min);
    return Math.max(0, least);
  }
}
