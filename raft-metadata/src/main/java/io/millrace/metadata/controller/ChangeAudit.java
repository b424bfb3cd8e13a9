package io.millrace.metadata.controller;

import com.google.protobuf.ByteString;
import io.millrace.metadata.kv.KvView;
import io.millrace.metadata.kv.proto.KvEntry;
import io.millrace.metadata.record.Actor;
import io.millrace.metadata.record.MetadataChange;
import io.millrace.metadata.record.RecordKey;
import io.millrace.metadata.record.ValueText;
import io.millrace.protocol.acl.AuditLine;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes committed changes to the audit log, whether or not their client still waits for the
 * answer.
 */
final class ChangeAudit {
  /** The cluster changes these by itself all the time. Every other kind of key is audited. */
  private static final Set<Class<? extends RecordKey>> ROUTINE =
      Set.of(
          RecordKey.Cluster.class,
          RecordKey.Broker.class,
          RecordKey.BrokerState.class,
          RecordKey.BrokerStorage.class,
          RecordKey.BrokerMembership.class,
          RecordKey.BrokerSlowness.class,
          RecordKey.Partition.class,
          RecordKey.ProducerIds.class);

  private final KvView before;
  private final long revision;

  /** The values that earlier operations of the revision have written; null for a deletion. */
  private final Map<String, @Nullable ByteString> written = new HashMap<>();

  /**
   * @param before the store before the revision
   */
  ChangeAudit(KvView before, long revision) {
    this.before = before;
    this.revision = revision;
  }

  /** Called for each operation of the revision, in the order of their decisions. */
  void write(Operation.Decided<?> decided) {
    for (MetadataChange change : decided.decision().changes()) {
      if (ROUTINE.contains(change.key().getClass())) {
        continue;
      }
      Actor actor = Actor.parse(decided.operation().actor());
      String key = change.key().text();
      ByteString old = valueOf(key);
      ByteString value = change.record() == null ? null : change.record().value();
      written.put(key, value);
      AuditLine.of("changed")
          .with("principal", actor.principal())
          .with(actor.principal() == null ? "by" : "address", actor.origin())
          .with("client", actor.clientId())
          .with("request", decided.operation().name())
          .with("revision", revision)
          .with("key", key)
          .with("change", ValueText.difference(key, old, value).replace('"', '\''))
          .write();
    }
  }

  private @Nullable ByteString valueOf(String key) {
    if (written.containsKey(key)) {
      return written.get(key);
    }
    KvEntry stored = before.get(key);
    return stored == null ? null : stored.getValue();
  }
}
