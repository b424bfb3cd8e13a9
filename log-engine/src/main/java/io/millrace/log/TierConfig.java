package io.millrace.log;

/**
 * The topic settings for tiered storage. In all limits, -1 means that there is none.
 *
 * @param enabled {@code remote.storage.enable}
 * @param uploads false with {@code remote.log.copy.disable}
 * @param localRetentionMs the age at which uploaded segments leave the local disk
 * @param localRetentionBytes the log size above which uploaded segments leave the local disk
 * @param copyLagMs a closed segment is uploaded when its newest record is this old
 * @param copyLagBytes a closed segment is also uploaded when this many bytes follow it
 */
public record TierConfig(
    boolean enabled,
    boolean uploads,
    long localRetentionMs,
    long localRetentionBytes,
    long copyLagMs,
    long copyLagBytes) {
  /** The default settings, with tiering off. */
  public static final TierConfig DISABLED = new TierConfig(false, false, 604_800_000L, -1, 0, -1);
}
