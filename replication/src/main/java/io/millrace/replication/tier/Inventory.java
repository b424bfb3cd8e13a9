package io.millrace.replication.tier;

import io.millrace.metadata.image.RemoteLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares a partition's manifest with the store, and finds the segments that a lost manifest or
 * page has listed. Blocks.
 */
final class Inventory {
  final StoredSegments stored;

  /**
   * The newest committed manifest; {@link Manifest#EMPTY} if it is lost, or if there never was one.
   */
  final Manifest manifest;

  /** The whole segments, in order. */
  final List<Extent> segments = new ArrayList<>();

  final List<OffsetGap> gaps = new ArrayList<>();
  final long startOffset;

  /** Where the uploads are known to have reached, even if the last ones are lost. */
  final long endOffset;

  private boolean listsAll;

  /**
   * @param name of the newest committed manifest; empty if none is known
   * @param recorded what the metadata say; null if they are lost
   */
  Inventory(RemoteObjects objects, AuditDepth depth, String name, @Nullable RemoteLog recorded) {
    // Read the manifest first, so that the listing has all its segments even while uploads
    // continue.
    manifest = StoredSegments.unlessLost(objects.manifest(name)).orElse(Manifest.EMPTY);
    stored = new StoredSegments(objects, depth);
    listsAll = manifest.name().equals(name);
    long knownStart =
        Math.max(manifest.startOffset(), recorded == null ? -1 : recorded.startOffset());
    startOffset =
        knownStart >= 0
            ? knownStart
            : stored.names().mapToLong(StoredSegments.Name::baseOffset).min().orElse(0);
    long sequence = RemoteObjects.sequenceOf(name);
    for (Extent extent : Extent.from(manifest.extents(), startOffset)) {
      StoredSegments.unlessLost(objects.segments(extent))
          .ifPresentOrElse(
              this::check, () -> find(extent.baseOffset(), extent.endOffset(), sequence));
    }
    if (recorded != null && listsAll) {
      endOffset = manifest.endOffset();
    } else if (recorded != null && recorded.manifest().equals(name)) {
      endOffset = recorded.nextOffset();
      find(startOffset, endOffset, sequence);
    } else {
      // A leader uploads for a sequence only after the one before it is committed.
      endOffset =
          findLater(
              Math.max(
                  sequence,
                  stored.names().mapToLong(StoredSegments.Name::sequence).max().orElse(0) - 1));
    }
  }

  /** Whether the manifest can be used as it is. */
  boolean isIntact() {
    return listsAll && gaps.isEmpty();
  }

  private void check(List<Extent> listed) {
    for (Extent segment : Extent.from(listed, startOffset)) {
      if (stored.isWhole(segment)) {
        segments.add(segment);
      } else {
        addGap(segment.baseOffset(), segment.endOffset());
      }
    }
  }

  private void find(long from, long to, long lastSequence) {
    listsAll = false;
    long next = Math.max(from, startOffset);
    for (Extent segment : stored.between(next, to, sequence -> sequence <= lastSequence)) {
      addGap(next, segment.baseOffset());
      segments.add(segment);
      next = segment.endOffset();
    }
    addGap(next, to);
  }

  /**
   * Adds the segments that were written after the manifest, and returns their end. Those of an
   * upload that may not have finished count as far as they have no gap: their records were
   * committed, even if their manifest was not.
   */
  private long findLater(long committedSequence) {
    long listedSequence = RemoteObjects.sequenceOf(manifest.name());
    long next = Math.max(startOffset, manifest.endOffset());
    for (Extent segment :
        stored.between(next, OffsetGap.UNKNOWN, sequence -> sequence > listedSequence)) {
      if (segment.baseOffset() > next && committedSequence == listedSequence) {
        break;
      }
      listsAll = false;
      addGap(next, segment.baseOffset());
      segments.add(segment);
      next = segment.endOffset();
    }
    long end = next;
    boolean lacksManifest = committedSequence > Math.max(0, listedSequence);
    boolean hasRemains =
        stored
            .names()
            .anyMatch(name -> name.baseOffset() >= end && name.sequence() > listedSequence);
    if (lacksManifest && (hasRemains || segments.isEmpty())) {
      addGap(end, OffsetGap.UNKNOWN);
    }
    return end;
  }

  private void addGap(long from, long to) {
    long first = Math.max(from, startOffset);
    if (first >= to) {
      return;
    }
    boolean extendsLast = !gaps.isEmpty() && gaps.get(gaps.size() - 1).to() == first;
    gaps.add(new OffsetGap(extendsLast ? gaps.remove(gaps.size() - 1).from() : first, to));
  }
}
