package io.millrace.metadata.kv;

import io.millrace.metadata.image.PersistentMap;
import io.millrace.metadata.kv.proto.KvEntry;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The whole store at one revision. Immutable; any thread. */
record KvState(long revision, long term, PersistentMap<String, KvEntry> entries) implements KvView {

  static final KvState EMPTY = new KvState(0, 0, PersistentMap.empty());

  @Override
  public int size() {
    return entries.size();
  }

  @Override
  public @Nullable KvEntry get(String key) {
    return entries.get(key);
  }

  @Override
  public void forEach(Consumer<? super KvEntry> visitor) {
    entries.values().forEach(visitor);
  }

  @Override
  public Iterable<KvEntry> from(String key) {
    return entries.valuesFrom(key);
  }

  @Override
  public String toString() {
    return "KvState[revision=" + revision + ", term=" + term + ", keys=" + size() + "]";
  }
}
