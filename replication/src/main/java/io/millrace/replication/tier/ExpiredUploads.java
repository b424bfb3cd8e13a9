package io.millrace.replication.tier;

import io.millrace.log.LocalTier;
import io.millrace.metadata.image.RemoteLog;
import java.io.IOException;
import java.util.List;

/**
 * The uploaded records of a partition that are past their retention.
 *
 * @param endOffset where the partition starts without them
 */
public record ExpiredUploads(long startOffset, long endOffset, long bytes) {
  /** Applies the leader's rules without changing anything. Blocks on the store. */
  public static ExpiredUploads of(PartitionTier tier) throws IOException {
    RemoteLog remote = tier.remote();
    Manifest manifest = tier.objects.manifestOf(remote).join();
    long start = tier.startOffset();
    List<Extent> segments =
        Extent.from(manifest.extents(), start).stream()
            .flatMap(extent -> tier.objects.segments(extent).join().stream())
            .toList();
    LocalTier local = tier.log.localTier();
    long end =
        new TierRules(
                tier.config(), local.segmentsFrom(remote.nextOffset()), 0, tier.clock.wallMillis())
            .startAfterRetention(
                new Manifest("", -1, start, segments, manifest.end()),
                start,
                local.unfinishedFrom());
    return new ExpiredUploads(
        start, end, Extent.bytesOf(segments) - Extent.bytesOf(Extent.from(segments, end)));
  }
}
