package io.millrace.client.admin;

import io.millrace.client.MetadataEntries;
import io.millrace.client.MetadataEntry;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.protocol.message.ReadMetadataChangesRequest;
import io.millrace.protocol.message.ReadMetadataChangesResponse;
import io.millrace.protocol.message.ReadMetadataChangesResponse.StoredChange;
import io.millrace.protocol.message.ReadMetadataRequest;
import io.millrace.protocol.message.ReadMetadataResponse;
import java.util.concurrent.CompletableFuture;

/** Reads the metadata store and its history. Any thread; continues on the loop. */
final class MetadataReader {
  private MetadataReader() {}

  /**
   * @param historyAfter asks for the changes after this revision; -1 for the current entries
   * @param from where to continue with the current entries; empty to start at the first
   */
  static CompletableFuture<MetadataEntries> read(
      ClusterClient cluster, String prefix, long historyAfter, String from, long timeoutNanos) {
    var calls = new PrivateCalls(cluster, timeoutNanos);
    if (historyAfter < 0) {
      return calls
          .askAny(new ReadMetadataRequest(prefix, from), ReadMetadataResponse.class)
          .thenApply(MetadataReader::entries);
    }
    var request = new ReadMetadataChangesRequest(prefix, historyAfter, false, 0);
    return calls
        .askAny(request, ReadMetadataChangesResponse.class)
        .thenApply(MetadataReader::changes);
  }

  private static MetadataEntries entries(ReadMetadataResponse answer) {
    var entries =
        answer.entries().stream()
            .map(
                one ->
                    new MetadataEntry(one.key(), one.value(), null, one.revision(), 0, "", "", ""))
            .toList();
    return new MetadataEntries(entries, answer.revision(), answer.next().isEmpty(), answer.next());
  }

  static MetadataEntries changes(ReadMetadataChangesResponse answer) {
    return new MetadataEntries(
        answer.changes().stream().map(MetadataReader::change).toList(),
        answer.revision(),
        answer.complete(),
        "");
  }

  private static MetadataEntry change(StoredChange one) {
    return new MetadataEntry(
        one.key(),
        one.value(),
        one.before(),
        one.revision(),
        one.timeMs(),
        one.actor(),
        one.operation(),
        one.difference());
  }
}
