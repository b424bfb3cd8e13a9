package io.millrace.console.http;

import org.jspecify.annotations.Nullable;

/** Answers a request. Runs on a worker and may block. */
@FunctionalInterface
public interface Handler {
  /**
   * @return a {@link Response}, a value to send as JSON, null for no content, or a future of these
   */
  @Nullable Object handle(Request request) throws Exception;
}
