package io.millrace.coordinator.share.partition;

/**
 * A member's acknowledgement of the offsets from {@code from} up to, but not including, {@code to}.
 *
 * @param error why the records have failed; empty if the member does not say
 */
public record Acknowledgement(long from, long to, Type type, String error) {
  public Acknowledgement(long from, long to, Type type) {
    this(from, to, type, "");
  }

  /** In the order of their numbers on the wire. */
  public enum Type {
    /** The member found no record at the offset. */
    GAP,
    ACCEPT,
    RELEASE,
    REJECT,
    /** Renews the lock (KIP-1222). */
    RENEW,
    /** Gives back a record that was not tried. It has no number of its own. */
    RETURN
  }
}
