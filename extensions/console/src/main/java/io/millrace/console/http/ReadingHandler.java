package io.millrace.console.http;

import org.jspecify.annotations.Nullable;

/** Marks a handler that changes nothing, although its method is POST. */
record ReadingHandler(Handler handler) implements Handler {
  @Override
  public @Nullable Object handle(Request request) throws Exception {
    return handler.handle(request);
  }
}
