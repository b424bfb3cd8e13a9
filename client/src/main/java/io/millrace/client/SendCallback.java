package io.millrace.client;

import org.jspecify.annotations.Nullable;

/** Called once for each record that was sent. Runs on the producer's event loop; must not block. */
@FunctionalInterface
public interface SendCallback {

  /** The record was acknowledged, or it has failed. Exactly one argument is null. */
  void onCompletion(@Nullable RecordMetadata metadata, @Nullable MillraceException failure);
}
