package io.millrace.server.coordinator.share.partition;

import io.millrace.server.coordinator.share.state.DeadLetterSource;
import java.util.List;

/**
 * Dead letters whose original records are to be delivered again.
 *
 * @param letters in the order of their offsets, at most {@link #MAX_LETTERS}
 */
public record Redrive(DeadLetterSource source, List<Letter> letters) {
  public static final int MAX_LETTERS = 10_000;

  /** The offset of a dead letter, and that of its original record; -1 only moves the cursor. */
  public record Letter(long offset, long originalOffset) {}

  /**
   * What a redrive did. Letters that were redriven before appear in neither component.
   *
   * @param gone letters whose originals are outside of the log. The redrive has stopped before the
   *     first of them.
   */
  public record Outcome(int reopened, List<Letter> gone) {}
}
