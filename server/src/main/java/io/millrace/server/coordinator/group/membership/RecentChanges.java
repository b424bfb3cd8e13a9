package io.millrace.server.coordinator.group.membership;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.metadata.image.TopicsImage;
import org.jspecify.annotations.Nullable;

/**
 * When a group last changed, and when its topics were last checked. Not in the log: a new
 * coordinator starts without it.
 */
@ConfinedTo("the shard's loop")
public final class RecentChanges {
  private long emptySince = -1;
  private @Nullable TopicsImage checkedTopics;
  private long checkedMillis;
  private boolean changed;
  private long changedMillis;

  /** The time at which the last member left, in milliseconds since the epoch; -1 if unknown. */
  public long emptySince() {
    return emptySince;
  }

  /** The last member has left, or the group was loaded without members. */
  public void onEmpty(long wallMillis) {
    emptySince = wallMillis;
  }

  /** The group has a new epoch. */
  public void onEpochChange(long nowMillis) {
    changed = true;
    changedMillis = nowMillis;
  }

  /** Whether the epoch has changed since then, as far as this coordinator knows. */
  public boolean since(long millis) {
    return changed && changedMillis - millis > 0;
  }

  /**
   * Whether it is time to check if the group's topics have changed. If so, the next check is at
   * least an interval later.
   */
  @SuppressWarnings("ReferenceEquality") // a different object means a different image
  public boolean startTopicsCheck(TopicsImage topics, long nowMillis, long intervalMillis) {
    boolean due =
        checkedTopics == null
            || (checkedTopics != topics && nowMillis - checkedMillis >= intervalMillis);
    if (due) {
      checkedTopics = topics;
      checkedMillis = nowMillis;
    }
    return due;
  }
}
