package io.millrace.server.peer;

import io.millrace.log.DiskDelay;
import io.millrace.protocol.ApiKey;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.protocol.acl.Resource;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.message.ResponseMessage;
import io.millrace.server.acl.Permissions;
import io.millrace.server.network.Reply;
import io.millrace.server.network.RequestContext;
import io.millrace.server.network.RequestProcessor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Probes between brokers. A probe is an ApiVersions request, because neither quotas nor a lack of
 * memory delay that, and every release answers it. The state of the disks is in tagged fields. Any
 * thread.
 */
public final class Probes {
  private static final String CLIENT_ID = "millrace-probe";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final ApiVersionsRequest REQUEST =
      ApiVersionsRequest.builder().clientSoftwareName(CLIENT_ID).clientSoftwareVersion("1").build();

  private final BrokerCalls<RequestMessage, ResponseMessage> calls;

  public Probes(BrokerDialer brokers) {
    calls = new BrokerCalls<>(CLIENT_ID, brokers, TIMEOUT, 1, new BrokerCalls.WholeRequests());
  }

  public CompletableFuture<DiskDelay> send(int broker) {
    return calls
        .askUntilTimeout(broker, REQUEST)
        .thenApply(ApiVersionsResponse.class::cast)
        .thenApply(
            answer ->
                new DiskDelay(
                    answer.diskDirectory(), answer.diskFinishedNanos(), answer.diskPendingNanos()));
  }

  /** Answers the probes of brokers. Anyone else gets the usual answer to ApiVersions. */
  public record Responder(RequestProcessor next, Supplier<DiskDelay> disk)
      implements RequestProcessor {
    @Override
    public boolean accepts(ApiKey apiKey, short version) {
      return next.accepts(apiKey, version);
    }

    @Override
    public Permissions permissionsOf(RequestContext context) {
      return next.permissionsOf(context);
    }

    @Override
    public CompletableFuture<Reply> process(RequestContext context, RequestMessage request) {
      if (!(request instanceof ApiVersionsRequest asked
          && CLIENT_ID.equals(asked.clientSoftwareName())
          && isBroker(context))) {
        return next.process(context, request);
      }
      DiskDelay delay = disk.get();
      return CompletableFuture.completedFuture(
          Reply.of(
              ApiVersionsResponse.builder()
                  .diskDirectory(delay.directory())
                  .diskFinishedNanos(delay.finishedNanos())
                  .diskPendingNanos(delay.pendingNanos())
                  .build()));
    }

    private boolean isBroker(RequestContext context) {
      boolean beforeLogin = context.peer().sasl() != null && context.identity().isAnonymous();
      return !beforeLogin
          && permissionsOf(context).allows(AclOperation.CLUSTER_ACTION, Resource.CLUSTER);
    }
  }
}
