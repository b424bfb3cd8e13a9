package io.millrace.server.network;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse;
import io.millrace.protocol.message.RequestMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Consecutive requests of a connection that change the configs of different topics, and are
 * processed as one. The controller commits them in one revision, so no retry or new controller can
 * reorder them. They do not depend on each other, so each gets the answer that it would get alone.
 */
@ConfinedTo("the connection's event loop")
final class MergedConfigChanges {

  /** A larger request is processed alone. */
  static final int MAX_REQUEST_BYTES = 1 << 10;

  /** Few, because the history keeps only the first changes of a large revision. */
  private static final int MAX_CONFIGS = 8;

  private record Part(
      RequestContext context,
      IncrementalAlterConfigsRequest request,
      CompletableFuture<Reply> answer) {}

  private final RequestProcessor processor;
  private final List<Part> collected = new ArrayList<>();

  MergedConfigChanges(RequestProcessor processor) {
    this.processor = processor;
  }

  boolean isEmpty() {
    return collected.isEmpty();
  }

  /** Whether a request can be merged with those collected so far. */
  boolean accepts(RequestDecoder.Decoded next) {
    if (!(next.request() instanceof IncrementalAlterConfigsRequest request)
        || request.validateOnly()) {
      return false;
    }
    if (!isEmpty()
        && !Objects.equals(collected.get(0).context().clientId(), next.context().clientId())) {
      return false; // the audit log names one client
    }
    List<AlterConfigsResource> all = new ArrayList<>(resourcesOf(collected));
    all.addAll(request.resources());
    return all.stream().allMatch(one -> one.resourceType() == ConfigResource.Type.TOPIC.code())
        && all.stream().map(AlterConfigsResource::resourceName).distinct().count() == all.size()
        && all.stream().mapToInt(one -> one.configs().size()).sum() <= MAX_CONFIGS;
  }

  /** Keeps an accepted request until {@link #process}. */
  CompletableFuture<Reply> add(RequestContext context, RequestMessage request) {
    Part part =
        new Part(context, (IncrementalAlterConfigsRequest) request, new CompletableFuture<>());
    collected.add(part);
    return part.answer();
  }

  /** Processes the collected requests, if there are any. */
  void process() {
    if (isEmpty()) {
      return;
    }
    List<Part> parts = List.copyOf(collected);
    collected.clear();
    CompletableFuture.completedFuture(parts)
        .thenCompose(this::processTogether)
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                parts.forEach(part -> part.answer().completeExceptionally(failure));
              }
            });
  }

  private CompletableFuture<Void> processTogether(List<Part> parts) {
    Part first = parts.get(0);
    if (parts.size() == 1) {
      return processAlone(first);
    }
    var merged = first.request().toBuilder().resources(resourcesOf(parts)).build();
    return processor.process(first.context(), merged).thenCompose(reply -> answer(parts, reply));
  }

  private CompletableFuture<Void> answer(List<Part> parts, Reply reply) {
    var response = (IncrementalAlterConfigsResponse) Objects.requireNonNull(reply.message());
    // The memory budget refuses a request as a whole, before it is sent. Some of its parts may fit.
    boolean overBudget =
        response.responses().stream()
            .anyMatch(one -> one.errorCode() == ErrorCode.POLICY_VIOLATION.code());
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (Part part : parts) {
      if (overBudget) {
        done =
            done.thenComposeAsync(previous -> processAlone(part), part.context().connectionLoop());
      } else {
        part.answer().complete(shareOf(part, response));
      }
    }
    return done;
  }

  private CompletableFuture<Void> processAlone(Part part) {
    return processor.process(part.context(), part.request()).thenAccept(part.answer()::complete);
  }

  private static Reply shareOf(Part part, IncrementalAlterConfigsResponse response) {
    List<String> topics =
        part.request().resources().stream().map(AlterConfigsResource::resourceName).toList();
    var own =
        response.responses().stream().filter(one -> topics.contains(one.resourceName())).toList();
    return Reply.of(response.toBuilder().responses(own).build());
  }

  private static List<AlterConfigsResource> resourcesOf(List<Part> parts) {
    return parts.stream().flatMap(part -> part.request().resources().stream()).toList();
  }
}
