package io.millrace.server.handler.view;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.server.acl.Permissions;
import io.millrace.server.handler.QueueView;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import io.millrace.server.network.RequestProcessor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Answers the parts of requests that name a {@link QueueView}, and passes everything else on. It
 * runs before the guards, and checks the permissions for views itself. Any thread.
 */
public final class QueueViews implements RequestProcessor {

  private final RequestProcessor next;
  private final ViewContext broker;
  private final ViewMetadata metadata;
  private final ViewFetch fetch;
  private final ViewAcknowledge acknowledge;

  public QueueViews(RequestProcessor next, ViewContext broker) {
    Receivers receivers = new Receivers(broker);
    this.next = next;
    this.broker = broker;
    this.metadata = new ViewMetadata(next, broker);
    this.fetch = new ViewFetch(next, broker, receivers, new GroupSetup(next, broker));
    this.acknowledge = new ViewAcknowledge(next, broker, receivers);
  }

  @Override
  public boolean accepts(ApiKey apiKey, short version) {
    return next.accepts(apiKey, version);
  }

  @Override
  public Permissions permissionsOf(RequestContext context) {
    return broker.permissions().apply(context);
  }

  @Override
  public CompletableFuture<Reply> process(RequestContext context, RequestMessage request) {
    if (request instanceof ProduceRequest asked
        && hasView(asked.topicData(), topic -> topic.name())) {
      return acknowledge.handle(context, asked);
    }
    // Fetches of replicas have no quota, so they must pass the guards.
    if (request instanceof FetchRequest asked
        && asked.replicaId() < 0
        && asked.replicaState().replicaId() < 0
        && hasView(asked.topics(), topic -> topic.topic())) {
      return fetch.handle(context, asked);
    }
    if (request instanceof MetadataRequest asked
        && hasView(asked.topics(), topic -> topic.name())) {
      return metadata.describe(context, asked);
    }
    if (request instanceof ListOffsetsRequest asked
        && hasView(asked.topics(), topic -> topic.name())) {
      return metadata.listOffsets(context, asked);
    }
    return next.process(context, request);
  }

  private static <T> boolean hasView(@Nullable List<T> topics, Function<T, @Nullable String> name) {
    for (int i = 0; topics != null && i < topics.size(); i++) {
      if (QueueView.parse(name.apply(topics.get(i))) != null) {
        return true;
      }
    }
    return false;
  }
}
