package io.millrace.metadata.placement;

import org.jspecify.annotations.Nullable;

/**
 * A broker, as a balance plan sees it.
 *
 * @param rack null if it has none
 */
public record Host(int id, @Nullable String rack, Use use) {

  /** What a plan does with a broker. */
  public enum Use {
    /** It gets its share of all replicas and preferred leaders. */
    FILL,
    /** It gets replicas only in place of an emptied broker. Others can take over its replicas. */
    KEEP,
    /** Its replicas stay, and it gets no others. */
    LEAVE,
    /**
     * Like {@link #LEAVE}, but it is expected back soon. Replicas that need its rack wait for it.
     */
    AWAIT,
    /** All its replicas move to other brokers. */
    EMPTY
  }

  boolean takesReplicas() {
    return use == Use.FILL || use == Use.KEEP;
  }
}
