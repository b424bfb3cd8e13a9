package io.millrace.metadata.kv;

import io.millrace.metadata.kv.proto.KvEntry;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The whole store at one revision. Immutable; any thread. */
public interface KvView {

  /** The revision; 0 for the empty store. */
  long revision();

  /** The term of the log entry that created the revision; 0 for the empty store. */
  long term();

  /** The number of keys. */
  int size();

  /** The entry of a key, or null. */
  @Nullable KvEntry get(String key);

  /** Visits every entry in key order. Keys are ordered as by {@link String#compareTo}. */
  void forEach(Consumer<? super KvEntry> visitor);

  /** The entries from a key on, in key order, without visiting those before it. */
  Iterable<KvEntry> from(String key);
}
