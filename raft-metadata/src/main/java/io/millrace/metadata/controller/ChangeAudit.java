package io.millrace.metadata.controller;

import io.millrace.metadata.kv.KvView;
import io.millrace.metadata.kv.proto.KvEntry;
import io.millrace.metadata.record.Actor;
import io.millrace.metadata.record.MetadataChange;
import io.millrace.metadata.record.RecordKey;
import io.millrace.metadata.record.ValueText;
import io.millrace.protocol.acl.AuditLine;
import java.util.Set;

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
          RecordKey.Partition.class,
          RecordKey.ProducerIds.class);

  private ChangeAudit() {}

  /**
   * @param before the store before the change
   */
  static void write(Operation.Decided<?> decided, KvView before, long revision) {
    for (MetadataChange change : decided.decision().changes()) {
      if (ROUTINE.contains(change.key().getClass())) {
        continue;
      }
      Actor actor = Actor.parse(decided.operation().actor());
      String key = change.key().text();
      KvEntry old = before.get(key);
      AuditLine.of("changed")
          .with("principal", actor.principal())
          .with(actor.principal() == null ? "by" : "address", actor.origin())
          .with("client", actor.clientId())
          .with("request", decided.operation().name())
          .with("revision", revision)
          .with("key", key)
          .with(
              "change",
              ValueText.difference(
                      key,
                      old == null ? null : old.getValue(),
                      change.record() == null ? null : change.record().value())
                  .replace('"', '\''))
          .write();
    }
  }
}
