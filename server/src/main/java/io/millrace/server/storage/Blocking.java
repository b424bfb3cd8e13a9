package io.millrace.server.storage;

import io.millrace.store.ListedObject;
import io.millrace.store.ObjectStore;
import io.millrace.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for asynchronous calls, on threads that may block. */
final class Blocking {
  private static final long TIMEOUT_MINUTES = 5;

  private Blocking() {}

  static <T> T await(CompletableFuture<T> call) throws IOException {
    try {
      return call.get(TIMEOUT_MINUTES, TimeUnit.MINUTES);
    } catch (ExecutionException e) {
      throw StoreException.of(Objects.requireNonNullElse(e.getCause(), e));
    } catch (TimeoutException e) {
      throw new IOException("no answer within " + TIMEOUT_MINUTES + " minutes", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the node is stopping", e);
    }
  }

  /** All keys under a prefix that has few objects, in order. */
  static List<String> keys(ObjectStore store, String prefix) throws IOException {
    List<String> keys = new ArrayList<>();
    List<ListedObject> page = await(store.list(prefix, ""));
    while (!page.isEmpty()) {
      page.forEach(object -> keys.add(object.key()));
      page = await(store.list(prefix, keys.get(keys.size() - 1)));
    }
    return keys;
  }
}
