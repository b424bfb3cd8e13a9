package io.millrace.console.api;

import io.millrace.client.MetadataEntries;
import io.millrace.client.MetadataEntry;
import io.millrace.console.http.Request;
import io.millrace.console.http.Router;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys of the metadata store and their history. */
final class MetadataRoutes {
  record Key(String key, @Nullable String value, long revision) {}

  record Keys(List<Key> entries, @Nullable String next) {}

  private MetadataRoutes() {}

  static void addTo(Router router) {
    router.get("/api/v1/metadata", MetadataRoutes::keys);
    router.get("/api/v1/metadata/history", MetadataRoutes::history);
  }

  private static Keys keys(Request request) {
    int limit = request.intQuery("limit", 50, 1, 1_000);
    // The controller answers in large parts, so a cursor has a position in a part, and that part.
    String[] cursor = request.query("from").orElse("0").split(":", 2);
    long skip = Inputs.number("from", cursor[0], Integer.MAX_VALUE);
    String part = cursor.length == 2 ? cursor[1] : "/";
    MetadataEntries found =
        request.caller().admin().readMetadata(request.query("prefix").orElse("/"), part).join();
    List<Key> keys =
        found.entries().stream()
            .skip(skip)
            .limit(limit)
            .map(entry -> new Key(entry.key(), entry.value(), entry.revision()))
            .toList();
    if (skip + limit < found.entries().size()) {
      return new Keys(keys, (skip + limit) + ":" + part);
    }
    return new Keys(keys, found.complete() ? null : "0:" + found.next());
  }

  /**
   * The history can only be read forward, so this starts ever earlier until it has enough changes.
   */
  private static Collection<MetadataEntry> history(Request request) {
    int limit = request.intQuery("limit", 50, 1, 1_000);
    long newest = request.caller().image().revision();
    for (long revisions = limit; ; revisions *= 16) {
      Collection<MetadataEntry> changes =
          newestAfter(request, Math.max(0, newest - revisions), limit);
      if (changes.size() == limit || revisions >= newest) {
        return changes;
      }
    }
  }

  private static Collection<MetadataEntry> newestAfter(Request request, long revision, int limit) {
    String prefix = request.query("prefix").orElse("/");
    Deque<MetadataEntry> newest = new ArrayDeque<>();
    MetadataEntries part = null;
    while (part == null || !part.complete()) {
      part =
          request
              .caller()
              .admin()
              .readMetadataHistory(prefix, part == null ? revision : part.revision())
              .join();
      part.entries().forEach(newest::addFirst);
      while (newest.size() > limit) {
        newest.removeLast();
      }
    }
    return newest;
  }
}
