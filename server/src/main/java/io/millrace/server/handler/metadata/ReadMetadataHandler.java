package io.millrace.server.handler.metadata;

import io.millrace.metadata.request.ReadMetadata;
import io.millrace.protocol.message.ReadMetadataRequest;
import io.millrace.protocol.message.ReadMetadataResponse;
import io.millrace.protocol.message.ReadMetadataResponse.StoredEntry;
import io.millrace.server.handler.ControllerCalls;
import io.millrace.server.handler.RequestHandler;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import java.util.concurrent.CompletableFuture;

/** Asks the controller for a range of the metadata store. */
record ReadMetadataHandler(ControllerCalls controller)
    implements RequestHandler<ReadMetadataRequest> {

  @Override
  public CompletableFuture<Reply> handle(RequestContext context, ReadMetadataRequest request) {
    return controller.send(
        context,
        new ReadMetadata(request.prefix(), -1, request.from()),
        MetadataStoreRoutes.CONTROLLER_TIMEOUT_MS,
        ReadMetadataHandler::reply,
        failure -> Reply.of(request.failed(failure.error(), failure.message())));
  }

  private static Reply reply(ReadMetadata.Response read) {
    var entries =
        read.entries().stream()
            .map(one -> new StoredEntry(one.key(), one.value(), one.revision()))
            .toList();
    return Reply.of(
        ReadMetadataResponse.builder()
            .entries(entries)
            .revision(read.lastRevision())
            .next(read.next())
            .build());
  }
}
