package io.millrace.server.handler;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.concurrent.CompletableFuture;

/**
 * An API of this node, its versions and its handler.
 *
 * @param advertisedLowest the first version that clients see; below {@code lowest} only for Produce
 * @param lowest first version that is accepted
 * @param highest last version that is accepted and advertised
 */
public record Route<Q extends RequestMessage>(
    ApiKey key,
    short advertisedLowest,
    short lowest,
    short highest,
    Class<Q> type,
    RequestHandler<Q> handler) {

  /** An API with all versions of its schema. */
  public static <Q extends RequestMessage> Route<Q> of(
      ApiKey key, Class<Q> type, RequestHandler<Q> handler) {
    return new Route<>(
        key, key.lowestVersion(), key.lowestVersion(), key.highestVersion(), type, handler);
  }

  /** The same API with another handler. */
  public Route<Q> handledBy(RequestHandler<Q> other) {
    return new Route<>(key, advertisedLowest, lowest, highest, type, other);
  }

  /** This route, for a caller that knows the type of its requests. */
  @SuppressWarnings("unchecked") // the type is compared
  public <T extends RequestMessage> Route<T> as(Class<T> expected) {
    if (!type.equals(expected)) {
      throw new IllegalArgumentException(key + " does not handle " + expected.getSimpleName());
    }
    return (Route<T>) this;
  }

  boolean accepts(short version) {
    return version >= lowest && version <= highest;
  }

  CompletableFuture<Reply> handle(RequestContext context, RequestMessage request) {
    return handler.handle(context, type.cast(request));
  }
}
