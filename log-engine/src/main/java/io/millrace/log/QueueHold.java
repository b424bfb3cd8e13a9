package io.millrace.log;

/**
 * Which kinds of cleanup spare the records that a queue has not finished.
 *
 * @see PartitionLog#keepUnfinishedFrom
 */
public record QueueHold(boolean againstTime, boolean againstSize, boolean againstCompaction) {
  /** For a topic that is not a queue. */
  public static final QueueHold NONE = new QueueHold(false, false, false);
}
