package io.millrace.metadata.image;

/**
 * The controller's decision that a broker is slow. It is valid only in the term that wrote it,
 * because a controller of an earlier release would never remove it.
 */
public record SlowMark(Slowness slowness, long term) {}
