package io.millrace.connect.api;

/**
 * Why a task makes no progress, although Kafka Connect may call it running.
 *
 * @param cause includes the remedy
 */
public record Obstacle(Kind kind, String cause) {
  /** How certain the problem is. */
  public enum Kind {
    /** Neither waiting nor a restart helps. */
    PERMANENT,
    /** It is normal while a task starts or reads its snapshot, and a problem if it lasts. */
    IF_LASTING
  }
}
