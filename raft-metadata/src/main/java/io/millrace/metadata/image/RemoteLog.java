package io.millrace.metadata.image;

/**
 * The part of a partition that is in remote storage. The list of its segments is in the manifest,
 * so this has the same size however many there are.
 *
 * @param sequence grows by one with each manifest, and when tiering ends
 * @param manifest the manifest's name in the store; empty if there is none
 * @param startOffset where the partition starts, counting both tiers; -1 if it is not tiered
 * @param endOffset one past the last uploaded record. It can be below the start
 * @param lastEpoch the leader epoch that wrote that record, or -1
 * @param bytes the size of the manifest's segments
 */
public record RemoteLog(
    long sequence, String manifest, long startOffset, long endOffset, int lastEpoch, long bytes) {
  /** A partition that was never tiered. */
  public static final RemoteLog NONE = new RemoteLog(0, "", -1, 0, -1, 0);

  public boolean isActive() {
    return startOffset >= 0;
  }

  public boolean hasRecords() {
    return isActive() && startOffset < endOffset;
  }

  /** The first offset that is neither uploaded nor deleted. */
  public long nextOffset() {
    return Math.max(startOffset, endOffset);
  }

  /** A copy with the start advanced to this offset. The start never moves back. */
  public RemoteLog startingAt(long offset) {
    return new RemoteLog(
        sequence, manifest, Math.max(startOffset, offset), endOffset, lastEpoch, bytes);
  }

  /** The next state when tiering is turned off. It refers to no object. */
  public RemoteLog ended() {
    return new RemoteLog(sequence + 1, "", -1, 0, -1, 0);
  }
}
