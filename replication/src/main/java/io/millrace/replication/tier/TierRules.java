package io.millrace.replication.tier;

import io.millrace.log.LocalSegment;
import io.millrace.log.LogConfig;
import io.millrace.log.TierConfig;
import io.millrace.metadata.image.RemoteLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides which records have expired and which segments are due for their upload.
 *
 * @param local the log's segments that are not completely uploaded
 * @param settledEnd see {@link LocalTier#settledEnd}
 */
record TierRules(LogConfig config, List<LocalSegment> local, long settledEnd, long nowMs) {
  private static final int SEGMENTS_PER_MANIFEST = 16;
  private static final long BYTES_PER_MANIFEST = 256 << 20;

  TierRules at(long timeMs) {
    return new TierRules(config, local, settledEnd, timeMs);
  }

  /**
   * The partition's start offset after retention. The remote size includes only committed uploads,
   * and records that are in both tiers count once.
   *
   * @param unfinishedFrom the first record that a queue may still need
   */
  long startAfterRetention(Manifest manifest, long startOffset, long unfinishedFrom)
      throws IOException {
    return startAfterRetention(
        manifest.extents(), manifest.endOffset(), startOffset, unfinishedFrom);
  }

  /**
   * As {@link #startAfterRetention}, if the manifest cannot be read. The uploaded records then
   * expire all at once, when the local segments alone exceed the size, or when the first of them
   * has expired both by its timestamps and by the time of its last write.
   */
  long startWithoutManifest(RemoteLog remote, long startOffset, long unfinishedFrom)
      throws IOException {
    if (local.isEmpty()) {
      return startOffset;
    }
    LocalSegment first = local.get(0);
    long newestMs = Math.max(first.newestMs(), first.modifiedMs());
    // After a recovery of the quorum, the records before the local log can be in the store although
    // the metadata list no uploads. Raising the log start would delete them too.
    long start = remote.hasRecords() ? startOffset : Math.max(0, remote.startOffset());
    long end = Math.max(remote.endOffset(), startOffset);
    Extent all = new Extent("", false, start, end, remote.bytes(), -1, newestMs);
    return Math.max(startOffset, startAfterRetention(List.of(all), end, start, unfinishedFrom));
  }

  private long startAfterRetention(
      List<Extent> extents, long uploadedEnd, long startOffset, long unfinishedFrom)
      throws IOException {
    List<Extent> uploaded = Extent.from(extents, startOffset);
    long next = Math.max(startOffset, uploadedEnd);
    long bytes =
        Extent.bytesOf(uploaded)
            + local.stream().mapToLong(segment -> bytesIfAfter(next, segment)).sum();
    long start = startOffset;
    for (Extent extent : uploaded) {
      bytes -= extent.bytes();
      if (!isExpired(extent.newestMs(), bytes, extent.endOffset() > unfinishedFrom)) {
        return start;
      }
      start = extent.endOffset();
    }
    for (LocalSegment segment : local) {
      bytes -= bytesIfAfter(next, segment);
      if (segment.endOffset() > settledEnd
          || !isExpired(segment.newestMs(), bytes, segment.endOffset() > unfinishedFrom)) {
        break;
      }
      start = segment.endOffset();
    }
    return start;
  }

  private static long bytesIfAfter(long offset, LocalSegment segment) {
    return segment.baseOffset() >= offset ? segment.sizeInBytes() : 0;
  }

  private boolean isExpired(long newestMs, long bytesAfter, boolean unfinished) {
    boolean tooOld =
        config.retentionMs() >= 0
            && nowMs - newestMs > config.retentionMs()
            && !(unfinished && config.hold().againstTime());
    boolean tooMuch =
        config.retentionBytes() >= 0
            && bytesAfter >= config.retentionBytes()
            && !(unfinished && config.hold().againstSize());
    return config.delete() && (tooOld || tooMuch);
  }

  /**
   * The segments for the next manifest.
   *
   * @param urgent whether to ignore the topic's copy lag
   */
  List<LocalSegment> due(long startOffset, long lastStableOffset, boolean urgent)
      throws IOException {
    List<LocalSegment> due = new ArrayList<>();
    long bytesAfter = local.stream().mapToLong(LocalSegment::sizeInBytes).sum();
    long bytes = 0;
    for (LocalSegment segment : local) {
      bytesAfter -= segment.sizeInBytes();
      if (segment.endOffset() <= startOffset) {
        continue;
      }
      if (!config.tier().uploads()
          || due.size() == SEGMENTS_PER_MANIFEST
          || bytes >= BYTES_PER_MANIFEST
          || segment.endOffset() > Math.min(settledEnd, lastStableOffset)
          || !(urgent || hasWaited(segment, bytesAfter))) {
        break;
      }
      due.add(segment);
      bytes += segment.sizeInBytes();
    }
    return due;
  }

  private boolean hasWaited(LocalSegment segment, long bytesAfter) throws IOException {
    TierConfig tier = config.tier();
    return tier.copyLagMs() == 0
        || (tier.copyLagBytes() >= 0 && bytesAfter >= tier.copyLagBytes())
        || (tier.copyLagMs() > 0 && nowMs - waitsSinceMs(segment) >= tier.copyLagMs());
  }

  /** A timestamp in the future must not hold up this upload and all later ones. */
  private long waitsSinceMs(LocalSegment segment) throws IOException {
    long newestMs = segment.newestMs();
    return newestMs > nowMs ? segment.modifiedMs() : newestMs;
  }
}
