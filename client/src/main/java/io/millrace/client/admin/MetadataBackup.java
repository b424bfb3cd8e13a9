package io.millrace.client.admin;

import io.millrace.protocol.message.BackUpMetadataRequest;
import io.millrace.protocol.message.BackUpMetadataResponse;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.CompletableFuture;

/** Reads the pages of a backup of the metadata. Any thread; continues on the loop. */
final class MetadataBackup {
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();
  private final PrivateCalls calls;

  private MetadataBackup(PrivateCalls calls) {
    this.calls = calls;
  }

  static CompletableFuture<byte[]> read(PrivateCalls calls) {
    return new MetadataBackup(calls).readFrom(-1, "");
  }

  private CompletableFuture<byte[]> readFrom(long revision, String key) {
    var request = BackUpMetadataRequest.builder().revision(revision).fromKey(key).build();
    return calls
        .sendToAny(request, BackUpMetadataResponse.class)
        .thenCompose(
            answer -> {
              byte[] page = new byte[answer.page().remaining()];
              answer.page().duplicate().get(page);
              file.writeBytes(page);
              return answer.nextKey().isEmpty()
                  ? CompletableFuture.completedFuture(file.toByteArray())
                  : readFrom(answer.revision(), answer.nextKey());
            });
  }
}
